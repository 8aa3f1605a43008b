// The audit sees units that influence each other before their gradients are clipped.

#include "app/audit/unit_sensitivity.hpp"

#include <gmock/gmock.h>

#include "app/audit/step_sensitivity.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/tiny_heads.hpp"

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

TEST_F(UnitSensitivityTest, BothPhasesOfAnEncoderAreBoundedWithCraftedAdapters) {
  for (const bool has_labels : {false, true}) {
    test_support::use_encoder(tiny_, has_labels);
    const auto result = check(PrivacyUnit::patient, federation::make_hospital_data);
    EXPECT_EQ(result.p_value, 1.0) << result.finding;
    const SiteAuditOptions options{tiny_.config, 0, scratch_.path()};
    const LocalSteps steps = open_local_steps(options).value();
    StepProbe probe = StepProbe::create(options, steps).value();
    const auto step = check_step_sensitivity(probe).value();
    EXPECT_EQ(step.p_value, 1.0) << step.finding;
    EXPECT_THAT(step.finding, testing::ContainsRegex("most 0.99.*both phases.*for [1-5] of"));
  }
}

TEST_F(UnitSensitivityTest, WindowsThatAreClippedApartAreCaughtInEitherPhase) {
  const auto apart = [](auto&&... arguments) {
    auto data = federation::make_hospital_data(arguments...);
    const auto window = data->train.front().sequences.back();
    data->train.push_back({{window}});
    return data;
  };
  test_support::use_encoder(tiny_);
  for (const std::uint32_t head_rounds : {0U, tiny_.config.run.rounds}) {
    tiny_.config.head.rounds = head_rounds;
    EXPECT_EQ(check(PrivacyUnit::patient, apart).p_value, 0.0);
  }
}

}  // namespace
}  // namespace hippocrypt::app
