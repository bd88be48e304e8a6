// Where threads are, and what they wait for, in the terms of the program.
#ifndef STAMPEDE_KERNEL_TASKS_STACKS_H_
#define STAMPEDE_KERNEL_TASKS_STACKS_H_

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "stampede/kernel/tasks/task.h"

namespace stampede::kernel {

// "thread 3". The threads of all processes of a node are counted together, from 1.
std::string NameOfThread(const Thread& thread);

// "in `transfer`, at bank.c:41". For a thread in a call it is the latest frame of the program
// itself.
std::string WhereIs(const Thread& thread, bool is_in_call);

// A line for each frame. `base` is rbp, or 0 if that is not known.
std::vector<std::string> Backtrace(const Task& task, Address instruction, Address stack,
                                   Address base);

using Threads = std::span<const std::shared_ptr<Thread>>;

// Whether the thread, which is going to wait for a futex, closes a cycle of two or more that wait
// for each other's mutexes. Only those of glibc say who holds them.
bool ClosesDeadlock(const Thread& thread, Threads threads);

// Where threads spin, or wait for another without a timeout. Those at mutexes come first.
std::vector<std::string> DescribeWaits(Threads threads);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_STACKS_H_
