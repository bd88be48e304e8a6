// The message with which `stampede check` asks how to read a file.
#ifndef STAMPEDE_CLI_INTERNAL_CHECK_QUESTION_H_
#define STAMPEDE_CLI_INTERNAL_CHECK_QUESTION_H_

#include <string>

#include "stampede/histories/ask/questions.h"

namespace stampede {

// The questions, and last `command` with the flags that the suggested answers add to `given`.
std::string ShowQuestions(const internal::Inquiry& inquiry, const ReadOptions& given,
                          std::string command);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_CHECK_QUESTION_H_
