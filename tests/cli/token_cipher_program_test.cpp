// `hippocrypt cipher` and `hippocrypt attack token-cipher` as their users meet them.

#include <fmt/format.h>

#include "task/notes/note_file.hpp"
#include "tests/cli/program_runner.hpp"
#include "tests/support/paths.hpp"
#include "tests/testing_program/seeded_entropy.hpp"

namespace hippocrypt::cli {
namespace {

const std::string root = in_source();
const std::string tokenizer = " --tokenizer '" + root + "/data/model/tokenizer.json'";
const std::string notes_file = root + "/data/hospitals/northgate.jsonl";

class TokenCipherProgramTest : public ProgramRunner {};

TEST_F(TokenCipherProgramTest, NotesComeBackExactly) {
  const std::string frequencies = " --variant homophonic --frequencies '" + notes_file + "'";
  for (const std::string& variant : {std::string{}, frequencies}) {
    const std::string key = variant.empty() ? "permutation.key" : "homophonic.key";
    const Outcome made =
        succeeded(run(fmt::format("cipher keygen --key {}{}{}", key, tokenizer, variant)));
    EXPECT_NE(made.err.find("This is obfuscation"), std::string::npos);
    succeeded(run(fmt::format("cipher encode --key {}{} --notes '{}' --out ids", key, tokenizer,
                              notes_file)));
    EXPECT_EQ(read("ids").find("year old"), std::string::npos);
    succeeded(run(fmt::format("cipher decode --key {}{} --in ids --out back", key, tokenizer)));
    EXPECT_EQ(notes::read_notes(folder() / "back")->notes, notes::read_notes(notes_file)->notes);
  }
}

TEST_F(TokenCipherProgramTest, RefusesInOneSentence) {
  EXPECT_EQ(run("cipher").exit_code, 2);
  EXPECT_EQ(run("cipher keygen --key k --variant homophonic" + tokenizer).exit_code, 2);
  ASSERT_EQ(run("cipher keygen --key k" + tokenizer).exit_code, 0);
  EXPECT_EQ(run("cipher keygen --key k" + tokenizer).exit_code, 2);  // never over another key
  std::ofstream{folder() / "ids"} << "{\"tokens\": [1]}\n";
  expect_failure(run("cipher decode --key k --in ids --out back" + tokenizer), 1, {"ids:1:"});
  std::filesystem::permissions(folder() / "k", std::filesystem::perms::group_read,
                               std::filesystem::perm_options::add);
  EXPECT_EQ(run("cipher decode --key k --in ids --out back" + tokenizer).exit_code, 2);
}

TEST_F(TokenCipherProgramTest, TheAttackPrintsWhatItRecovered) {
  const testing_program::SeededEntropy seeded;
  const std::string arguments = "attack token-cipher --model '" + root + "/data/model' --notes '" +
                                notes_file +
                                "' --reference-patients 800 --iterations 8 --max-notes ";
  const auto json = printed_json(run(arguments + "150 --json"));
  EXPECT_EQ(json["notes"], 150);
  ASSERT_EQ(json["variants"].size(), 2U);
  const auto& permutation = json["variants"][0];
  const auto& homophonic = json["variants"][1];
  EXPECT_EQ(permutation["variant"], "permutation");
  EXPECT_GT(permutation["hidden_markov"]["by_token"], 0.5);
  EXPECT_GT(permutation["hidden_markov"]["by_token"], permutation["frequencies"]["by_token"]);
  EXPECT_EQ(homophonic["cipher_vocabulary"], 4096);
  EXPECT_LT(homophonic["frequencies"]["by_token"], 0.1);
  EXPECT_EQ(homophonic["embeddings"][0]["recovery"]["by_token"], 1.0);
  const Outcome text = succeeded(run(arguments + "30 --variant permutation"));
  EXPECT_NE(text.out.find("lowers no epsilon"), std::string::npos) << text.out;
  EXPECT_EQ(run(arguments + "150 --known-notes 150").exit_code, 2);
}

}  // namespace
}  // namespace hippocrypt::cli
