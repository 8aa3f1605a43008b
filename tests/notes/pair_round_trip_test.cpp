// Random pairs are written into every format from which pairs are read, and come back the same.

#include <fmt/format.h>
#include <iconv.h>

#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <random>
#include <span>

#include "base/replace_all.hpp"
#include "base/trim.hpp"
#include "task/notes/supplied_notes.hpp"
#include "tests/notes/note_files.hpp"
#include "tests/notes/packed_files.hpp"

namespace hippocrypt::notes::pair_round_trip_test {

using Json = nlohmann::ordered_json;
using Pair = std::pair<std::string, std::string>;
using Pairs = std::map<std::string, Pair>;  // by patient
using Pieces = std::span<const char* const>;

constexpr unsigned seeds = 4;

constexpr const char* codes[]{"250.00", "01.24", "007",  "1e3",    "-0",          "I10",
                              "E11.9",  "ER-",   "ER+",  "+",      "-",           "<15",
                              ">15",    "=A1",   "50 %", "None",   "NA",          "N/A",
                              "true",   "[]",    "{}",   "[1, 2]", R"({"a": 1})", "NaN, Infinity"};
constexpr const char* words[]{"sore eye", "it's",     "\"",    "a \"b\"", "C:\\new",
                              "#",        "Übelkeit", "œdème", "5 €"};
constexpr const char* scripts[]{"horečka", "боль", "头痛",  "発熱", "ألم",
                                "כאב",     "दर्द",  "πόνος", "🙂"};
constexpr const char* tags[]{"<b>",  "</b>", "<span class=\"drug\">ASA</span>",
                             "<br>", "&lt;", "{\\rtf1 a}"};
constexpr const char* joints[]{" ", " ", "", ", ", ";", "|", "\t", "\n", "\n\n"};

/// Inputs have no tags, because those are converted. About one answer in six is blank.
Pairs random_pairs(unsigned seed, Pieces foreign = scripts) {
  std::mt19937 random{seed};
  const auto one_of = [&random](Pieces pieces) { return pieces[random() % pieces.size()]; };
  const auto text_of = [&](const std::vector<Pieces>& kinds, std::size_t count) {
    std::string text;
    for (std::size_t i = 0; i < count; ++i) {
      if (i > 0) text += one_of(joints);
      text += one_of(kinds[random() % kinds.size()]);
    }
    return text;
  };
  Pairs pairs;
  for (int i = 10; i < 50; ++i) {
    Pair& pair = pairs[fmt::format("P{}", i)];
    pair.first = text_of({codes, words, foreign}, 1 + random() % 6);
    const std::size_t count = random() % 6;
    pair.second = text_of({codes, codes, words, foreign, tags}, (count + 1) / 2);
  }
  return pairs;
}

Pairs pairs_in(const NoteFile& file) {
  Pairs pairs;
  for (const Note& note : file.notes) {
    const bool is_chat = note.turns.size() == 2;
    const std::string& input = is_chat ? note.turns[0].text : note.prompt;
    // Alpaca's prompts end with a blank line.
    pairs[note.patient_id] = {std::string{without_outer_spaces(input)},
                              is_chat ? note.turns[1].text : note.text};
  }
  return pairs;
}

/// Quotes only the cells that need it, as Excel and pandas do.
std::string table_of(const Pairs& pairs, char separator, const std::string& line_end = "\n") {
  const auto cell = [separator](const std::string& text) {
    const bool is_plain = text.find_first_of(std::string{separator, '"', '\n'}) == text.npos;
    return is_plain ? text : '"' + replace_all(text, "\"", "\"\"") + '"';
  };
  std::string table = fmt::format("patient_id{0}input{0}answer{1}", separator, line_end);
  for (const auto& [patient, pair] : pairs) {
    table += patient + separator + cell(pair.first) + separator + cell(pair.second);
    table += line_end;
  }
  return table;
}

std::string workbook_of(const Pairs& pairs) {
  std::string rows;
  const auto add_row = [&rows](const std::vector<std::string>& cells) {
    rows += "<row>";
    for (const std::string& cell : cells) {
      rows += fmt::format(R"(<c t="inlineStr"><is><t>{}</t></is></c>)",
                          replace_all(replace_all(cell, "&", "&amp;"), "<", "&lt;"));
    }
    rows += "</row>";
  };
  add_row({"patient_id", "input", "answer"});
  for (const auto& [patient, pair] : pairs) add_row({patient, pair.first, pair.second});
  return zip_of(
      {{"xl/workbook.xml", R"(<workbook xmlns:r="urn:r"><sheet name="a" r:id="r"/></workbook>)"},
       {"xl/_rels/workbook.xml.rels",
        R"(<Relationships><Relationship Id="r" Type="t/worksheet" Target="s.xml"/>)"
        "</Relationships>"},
       {"xl/s.xml", "<worksheet><sheetData>" + rows + "</sheetData></worksheet>"}});
}

std::string encoded(std::string text, const char* encoding) {
  std::string bytes(4 * text.size(), '\0');
  char *from = text.data(), *to = bytes.data();
  std::size_t unread = text.size(), room = bytes.size();
  iconv_t converter = iconv_open(encoding, "UTF-8");
  iconv(converter, &from, &unread, &to, &room);
  iconv_close(converter);
  EXPECT_EQ(unread, 0U) << encoding;
  bytes.resize(bytes.size() - room);
  return bytes;
}

Json message(const char* role, const Json& content) {
  return {{"role", role}, {"content", content}};
}

using Layout = std::function<Json(const std::string& input, const std::string& answer)>;

std::map<std::string, Layout> json_layouts() {
  return {
      {"pair",
       [](auto& in, auto& out) {
         return Json{{"input", in}, {"answer", out}};
       }},
      {"prompt",
       [](auto& in, auto& out) {
         return Json{{"prompt", in}, {"completion", out}};
       }},
      {"Alpaca with null",
       [](auto& in, auto& out) {
         return Json{{"instruction", in}, {"output", out.empty() ? Json{} : Json(out)}};
       }},
      {"TRL",
       [](auto& in, auto& out) {
         return Json{{"prompt", Json::array({message("user", in)})},
                     {"completion", Json::array({message("assistant", out)})}};
       }},
      {"OpenAI",
       [](auto& in, auto& out) {
         Json call = message("assistant", nullptr);
         call["tool_calls"] = Json::array({{{"id", "1"}}});
         return Json{{"messages", Json::array({message("system", ""), message("user", in), call,
                                               message("tool", "x"), message("assistant", out)})}};
       }},
      {"ShareGPT",
       [](auto& in, auto& out) {
         Json turns = Json::array();
         for (const auto& [from, value] : std::vector<Pair>{
                  {"human", in}, {"function_call", "{}"}, {"observation", "x"}, {"gpt", out}})
           turns.push_back({{"from", from}, {"value", value}});
         return Json{{"conversations", turns}};
       }},
      {"Anthropic", [](auto& in, auto& out) {
         const auto parts = [](const char* type, const std::string& text) {
           return Json::array({{{"type", type}, {"text", text}}});
         };
         return Json{{"messages", Json::array({message("user", parts("text", in)),
                                               message("assistant", parts("tool_use", "")),
                                               message("user", parts("tool_result", "")),
                                               message("assistant", parts("text", out))})}};
       }}};
}

Json records_of(const Pairs& pairs, const Layout& layout) {
  Json records = Json::array();
  for (const auto& [patient, pair] : pairs) {
    records.push_back(layout(pair.first, pair.second));
    records.back()["patient_id"] = patient;
  }
  return records;
}

std::string json_lines_of(const Json& records) {
  std::string lines;
  for (const Json& record : records) lines += record.dump() + '\n';
  return lines;
}

/// Returns a table whose two columns hold lists of messages, as Python prints them.
std::string python_table_of(Pairs pairs) {
  const auto list_of = [](const char* role, std::string text) {
    for (const auto& [plain, escaped] :
         std::vector<Pair>{{"\\", "\\\\"}, {"'", "\\'"}, {"\n", "\\n"}, {"\t", "\\t"}})
      text = replace_all(text, plain, escaped);
    return fmt::format("[{{'role': '{}', 'content': '{}'}}]", role, text);
  };
  for (auto& [patient, pair] : pairs)
    pair = {list_of("user", pair.first), list_of("assistant", pair.second)};
  return table_of(pairs, ',');
}

class PairRoundTripTest : public NoteFiles, public ::testing::WithParamInterface<unsigned> {
 protected:
  static ReadOptions options(std::string encoding = {}) {
    return {.encoding = std::move(encoding),
            .uncoded = "none",
            .asked = {.reads_inputs = true},
            .pairs = {.has_second_rules = true}};
  }
  static void expect_same(const Result<NoteFile>& file, const Pairs& pairs,
                          const std::string& format) {
    ASSERT_TRUE(file.has_value()) << format << ": " << file.error().detail;
    Pairs found = pairs_in(*file);
    EXPECT_EQ(file->notes.size(), pairs.size()) << format;
    for (const auto& [patient, pair] : pairs) EXPECT_EQ(found[patient], pair) << format;
  }
  void expect_read(const std::string& bytes, const std::string& format) const {
    expect_same(read(bytes, options()), pairs_, format);
  }

  Pairs pairs_ = random_pairs(GetParam());
};

TEST_P(PairRoundTripTest, Tables) {
  for (const char separator : {',', ';', '\t', '|'}) {
    for (const char* line_end : {"\n", "\r\n"})
      expect_read(table_of(pairs_, separator, line_end), std::string{separator});
  }
  expect_read(workbook_of(pairs_), "workbook");
  expect_read(python_table_of(pairs_), "Python's lists");
}

TEST_P(PairRoundTripTest, Encodings) {
  for (const char* marked : {"UTF-8", "UTF-16LE", "UTF-16BE"})
    expect_read(encoded("\xEF\xBB\xBF" + table_of(pairs_, '\t'), marked), marked);
  const Pairs western = random_pairs(GetParam(), words);
  for (const auto& [encoding, pairs] : {std::pair{"GB18030", pairs_}, {"windows-1252", western}}) {
    const std::string bytes = encoded(table_of(pairs, ';'), encoding);
    expect_same(read(bytes, options(encoding)), pairs, encoding);
    // This is the only refusal that is expected.
    const Result<NoteFile> unnamed = read(bytes, options());
    ASSERT_FALSE(unnamed.has_value()) << encoding;
    EXPECT_THAT(unnamed.error().detail, ::testing::HasSubstr("--encoding"));
  }
}

TEST_P(PairRoundTripTest, Json) {
  for (const auto& [name, layout] : json_layouts()) {
    const Json records = records_of(pairs_, layout);
    expect_read(json_lines_of(records), name);
    expect_read(records.dump(2, ' ', true), name + " as a list");
  }
}

TEST_P(PairRoundTripTest, Containers) {
  const std::string table = table_of(pairs_, ',');
  for (const char* filter : {"gzip", "bzip2", "xz", "zstd"})
    expect_read(compressed_with(filter, table), filter);
  const auto middle = pairs_.find("P30");
  const Pairs first{pairs_.begin(), middle}, second{middle, pairs_.end()};
  const std::vector<PackedEntry> files{{"a.csv", table_of(first, ',')},
                                       {"b.csv", table_of(second, ';')}};
  expect_read(zip_of(files), "zip");
  expect_read(tar_of(files, "gzip"), "tar");
  for (const PackedEntry& file : files) write("export/" + file.name, file.bytes);
  expect_same(read_notes(folder() / "export", options()), pairs_, "folder");
}

TEST_P(PairRoundTripTest, SuppliedAndConvertedNotes) {
  std::vector<hippocrypt::Note> supplied;
  for (const auto& [patient, pair] : pairs_)
    supplied.push_back({.patient_id = patient, .text = pair.second, .prompt = pair.first});
  expect_same(read_supplied_notes(supplied, "source", options()), pairs_, "supplied");
  for (const char* layout : {"pair", "OpenAI"}) {
    const NoteFile file = notes_of(records_of(pairs_, json_layouts().at(layout)).dump(), options());
    const Status written = write_notes(path(), file.notes);
    ASSERT_TRUE(written.has_value()) << written.error().detail;
    expect_same(read_notes(path(), options()), pairs_, layout);
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, PairRoundTripTest, ::testing::Range(0U, seeds));

}  // namespace hippocrypt::notes::pair_round_trip_test
