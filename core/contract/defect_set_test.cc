#include <gtest/gtest.h>

#include "stampede/core/contract/defect.h"
#include "stampede/core/protocol.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/setting_text.h"

namespace stampede {
namespace {

struct ThreeDefects {
  enum class Defect : std::uint8_t { kNone, kLoses, kRepeats, kInvents };
  friend constexpr auto EnumNames(Defect) { return Names("none", "loses", "repeats", "invents"); }
  struct Config {
    DefectSet<Defect> defect;
    STAMPEDE_FIELDS(Config, defect)
  };
};

TEST(DefectSet, IsSetAndWrittenAsNamesWithCommas) {
  using enum ThreeDefects::Defect;
  ThreeDefects::Config config;
  ASSERT_TRUE(SetField("defect", "invents,loses", config).ok());
  EXPECT_TRUE(config.defect.Has(kLoses) && config.defect.Has(kInvents));
  EXPECT_FALSE(config.defect.Has(kRepeats));
  EXPECT_EQ(ToJson(config)["defect"], "loses,invents");
  ASSERT_TRUE(SetField("defect", "none", config).ok());
  EXPECT_EQ(config, ThreeDefects::Config());
  EXPECT_EQ(ToJson(config)["defect"], "none");
  EXPECT_EQ(DefectsOf<ThreeDefects>().size(), 3u);
}

TEST(DefectSet, NamesTheDefectThatIsUnknown) {
  ThreeDefects::Config config;
  const std::string error(SetField("defect", "loses,repeat", config).message());
  EXPECT_NE(error.find("there is no 'repeat'"), std::string::npos) << error;
}

}  // namespace
}  // namespace stampede
