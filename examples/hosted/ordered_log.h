// A replicated log as somebody has it in production: a class with callbacks. It knows nothing of
// Stampede.
//
// Server 0 puts commands in order, the others keep copies. A command is executed once a majority
// has it on disk. All servers come back after a crash; nobody takes over from server 0.
#ifndef STAMPEDE_EXAMPLES_HOSTED_ORDERED_LOG_H_
#define STAMPEDE_EXAMPLES_HOSTED_ORDERED_LOG_H_

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

class OrderedLog {
 public:
  // The services of the surrounding process: sockets, an event loop and a disk.
  class Runtime {
   public:
    virtual ~Runtime() = default;
    virtual void Send(int to, const std::string& message) = 0;
    // Calls `callback` after `time`. Returns a function that cancels the call.
    virtual std::function<void()> After(std::chrono::milliseconds time,
                                        std::function<void()> callback) = 0;
    // Appends a record and calls `done` when it is durable.
    virtual void Append(const std::string& record, std::function<void()> done) = 0;
    // Executes the committed command at position `place`, counted from 1.
    virtual void Execute(std::size_t place, const std::string& command) = 0;
  };
  struct Options {
    int self = 0;
    int servers = 3;
    bool sends_early = false;  // a planted defect, to show that the test finds bugs
  };

  OrderedLog(const Options& options, std::vector<std::string> records, Runtime& runtime)
      : options_(options),
        runtime_(runtime),
        log_(std::move(records)),
        stored_(static_cast<std::size_t>(options.servers)),
        retries_(stored_.size()) {
    stored_[Index(options_.self)] = log_.size();
    for (int server = 1; server < options_.servers && options_.self == 0; ++server) Feed(server);
  }

  // Call only on server 0.
  void Submit(const std::string& command) {
    log_.push_back(command);
    const std::size_t place = log_.size();
    const auto send = [this] {
      for (int server = 1; server < options_.servers; ++server) Feed(server);
    };
    // Server 0 must have the record on disk before it sends a copy. Otherwise it could crash and
    // give the same place to another command.
    if (options_.sends_early) send();
    runtime_.Append(command, [this, place, send] {
      Stored(0, place);
      send();
    });
  }

  void OnMessage(int from, const std::string& message) {
    std::istringstream text(message);
    std::string kind;
    std::size_t place = 0;
    std::size_t final_places = 0;
    text >> kind >> place;
    if (kind == "stored") {
      Stored(from, place);
      if (stored_[Index(from)] < stored_[0]) Feed(from);
      return;
    }
    text >> final_places;
    std::string command;
    std::getline(text.ignore(1), command);
    if (place == log_.size() + 1) {
      log_.push_back(command);
      runtime_.Append(command, [this, place] {
        stored_[Index(options_.self)] = place;
        runtime_.Send(0, "stored " + std::to_string(place));
      });
    } else if (stored_[Index(options_.self)] == log_.size()) {
      runtime_.Send(0, "stored " + std::to_string(log_.size()));
    }
    ExecuteUpTo(std::min(final_places, stored_[Index(options_.self)]));
  }

  std::size_t size() const { return log_.size(); }
  std::size_t executed() const { return executed_; }

 private:
  static std::size_t Index(int server) { return static_cast<std::size_t>(server); }

  // Sends the server its next missing record, and retries until the server has it. A server that is
  // up to date gets the last record periodically, and so learns which places are committed.
  void Feed(int server) {
    auto& stop_retry = retries_[Index(server)];
    if (stop_retry) std::exchange(stop_retry, nullptr)();
    const std::size_t known = options_.sends_early ? log_.size() : stored_[0];
    const std::size_t place = std::min(stored_[Index(server)] + 1, known);
    if (place == 0) return;
    runtime_.Send(server, "record " + std::to_string(place) + " " + std::to_string(executed_) +
                              " " + log_[place - 1]);
    stop_retry = runtime_.After(std::chrono::milliseconds(5), [this, server] {
      retries_[Index(server)] = nullptr;
      Feed(server);
    });
  }

  void Stored(int server, std::size_t place) {
    stored_[Index(server)] = std::max(stored_[Index(server)], std::min(place, log_.size()));
    std::vector<std::size_t> places = stored_;
    std::sort(places.begin(), places.end());
    ExecuteUpTo(places[(places.size() - 1) / 2]);  // a majority has at least this many records
  }
  void ExecuteUpTo(std::size_t place) {
    while (executed_ < place) {
      ++executed_;
      runtime_.Execute(executed_, log_[executed_ - 1]);
    }
  }

  const Options options_;
  Runtime& runtime_;
  std::vector<std::string> log_;
  std::vector<std::size_t> stored_;             // number of records on each server's disk
  std::vector<std::function<void()>> retries_;  // by server: cancels the pending retry
  std::size_t executed_ = 0;
};

#endif  // STAMPEDE_EXAMPLES_HOSTED_ORDERED_LOG_H_
