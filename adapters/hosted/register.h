// Register: a default service to replicate, for hosted nodes that have none of their own.
#ifndef STAMPEDE_HOSTED_REGISTER_H_
#define STAMPEDE_HOSTED_REGISTER_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "stampede/hosted/env.h"
#include "stampede/hosted/text.h"

namespace stampede::hosted {

// Holds one number. Clients repeat their requests, so a log can hold a command more than once. The
// register executes it the first time, and afterwards only repeats the result.
class Register {
 public:
  // Encodes a request as a log command.
  static std::string CommandOf(const Request& request, const Operation& operation) {
    return Pack(request.client, request.number, operation.has_value(), operation.value_or(0));
  }

  // Decodes the client and request number of a command.
  static Request RequestOf(std::string_view command) {
    Request request;
    Unpack(command, request.client, request.number);
    return request;
  }

  // Executes a command and returns the resulting value. The reference is valid until the next call.
  const std::uint64_t& Apply(std::string_view command) {
    std::uint16_t client = 0;
    std::uint64_t number = 0;
    bool writes = false;
    std::uint64_t value = 0;
    Unpack(command, client, number, writes, value);
    Latest& latest = latest_[client];
    if (number > latest.number) {
      if (writes) value_ = value;
      latest = {number, value_};
    }
    return latest.result;
  }

  std::string Save() const {
    Writer writer;
    writer(value_);
    for (const auto& [client, latest] : latest_) writer(client, latest.number, latest.result);
    return writer.Take();
  }
  void Load(std::string_view saved) {
    latest_.clear();
    Reader reader(saved);
    reader(value_);
    while (!reader.done()) {
      std::uint16_t client = 0;
      reader(client);
      reader(latest_[client].number, latest_[client].result);
    }
  }

 private:
  struct Latest {
    std::uint64_t number = 0;  // the number of the client's latest request
    std::uint64_t result = 0;
  };

  std::uint64_t value_ = 0;
  std::map<std::uint16_t, Latest> latest_;  // by client
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_REGISTER_H_
