// The audit sees units that influence each other before their gradients are clipped.

#include "app/audit/unit_sensitivity.hpp"

#include <gmock/gmock.h>

#include "tests/support/temporary_folder.hpp"
#include "tests/support/tiny_federation.hpp"

namespace hippocrypt::app {
namespace {

using privacy::PrivacyUnit;

class UnitSensitivityTest : public testing::Test {
 protected:
  privacy::audit::CheckResult check(PrivacyUnit unit, const DataMaker& make) {
    const SiteAuditOptions options{tiny_.config, 0, scratch_.path()};
    const LocalSteps steps = open_local_steps(options).value();
    StepProbe probe = StepProbe::create(options, steps).value();
    return check_unit_sensitivity(probe, unit, make).value();
  }

  test_support::TinyFederation tiny_{"unit_sensitivity"};
  test_support::TemporaryFolder scratch_;
};

TEST_F(UnitSensitivityTest, EitherUnitMovesAStepByOneClipNorm) {
  for (const PrivacyUnit unit : {PrivacyUnit::patient, PrivacyUnit::note}) {
    const auto result = check(unit, federation::make_hospital_data);
    EXPECT_EQ(result.p_value, 1.0) << result.finding;
    EXPECT_THAT(result.finding, testing::ContainsRegex("((1.000|0.999)[^,]*, ){4}"));
  }
}

TEST_F(UnitSensitivityTest, NotesThatShareATokenLimitAreCaught) {
  const auto shared = [](auto file, auto& name, auto codec, auto& training, auto unit,
                         auto... rest) {
    const bool shares = !codec.task.is_declared() && !codec.deidentify;
    auto data = federation::make_hospital_data(std::move(file), name, codec, training,
                                               shares ? PrivacyUnit::patient : unit, rest...);
    if (!shares) return data;
    for (const auto& patient : std::exchange(data->train, {})) {
      for (const auto& note : patient.sequences) data->train.push_back({{note}});
    }
    return data;
  };
  const auto result = check(PrivacyUnit::note, shared);
  EXPECT_EQ(result.p_value, 0.0);
  EXPECT_THAT(result.finding, testing::ContainsRegex("(1[.][5-9]|[23][.])[0-9]* plain"));
}

TEST_F(UnitSensitivityTest, NamesThatAreLearnedFromAnotherNoteAreCaught) {
  const auto shared = [](notes::NoteFile file, auto& name, auto codec, auto... rest) {
    for (notes::Note& note : file.notes) note.split = notes::Split::heldout;
    file.notes = federation::heldout_notes(file, codec.deidentify, PrivacyUnit::patient).value();
    for (std::size_t i = 0; i + 1 < file.notes.size(); ++i)
      file.notes[i].split = notes::Split::train;
    return federation::make_hospital_data(std::move(file), name, codec, rest...);
  };
  const auto result = check(PrivacyUnit::note, shared);
  EXPECT_EQ(result.p_value, 0.0) << result.finding;
}

}  // namespace
}  // namespace hippocrypt::app
