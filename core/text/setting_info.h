// SettingInfo describes a setting for listings.
#ifndef STAMPEDE_CORE_TEXT_SETTING_INFO_H_
#define STAMPEDE_CORE_TEXT_SETTING_INFO_H_

#include <string>

namespace stampede {

// One field of a protocol's configuration.
struct SettingInfo {
  std::string name;
  std::string usual;   // the default, in the syntax of --set
  std::string values;  // valid values: "true or false", "kv, accumulator", "a duration"
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_TEXT_SETTING_INFO_H_
