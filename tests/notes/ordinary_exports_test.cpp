// What pandas, Python and the APIs of chat models write is read, or refused by its name.

#include <fmt/format.h>

#include "task/notes/verbatim.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes::ordinary_exports_test {

using ::testing::ElementsAre;

std::string said(const char* role, const char* json) {
  return fmt::format(R"({{"role":"{}","content":{}}})", role, json);
}

std::string chat_of(const std::vector<std::string>& messages) {
  std::string list;
  for (const std::string& message : messages) list += (list.empty() ? "" : ",") + message;
  return R"({"messages":[)" + list + "]}\n";
}

struct OrdinaryExportsTest : NoteFiles {
  const ReadOptions generation{.asked = {.reads_inputs = true},
                               .pairs = {.has_second_rules = true}};
  const std::vector<Turn> exchange{{Role::user, "q"}, {Role::assistant, "a"}};
  const std::string question = said("user", R"("q")"), answer = said("assistant", R"("a")");
};

TEST_F(OrdinaryExportsTest, ATableInOneObjectIsRefusedWithTheRemedy) {
  for (const char* json :
       {R"({"input":{"0":"q","1":"r"},"answer":{"0":"a","1":"b"}})",
        "{\n\"prompt\":{\"P1\":\"q\"},\n\"completion\":{\"P1\":\"a\"}\n}", R"({"text":{"0":"q"}})",
        R"({"0":{"input":"q","answer":"a"},"1":{"input":"r","answer":"b"}})",
        R"({"columns":["input","answer"],"index":[0],"data":[["q","a"]]})",
        R"({"schema":{"fields":[]},"data":[{"input":"q","answer":"a"}]})",
        R"({"input":["q","r"],"answer":["a","b"]})"})
    expect_error(json, Errc::unsupported, "orient=\"records\"");
  expect_error(R"([["q","a"]])", Errc::malformed, "orient=\"records\"");
  expect_error(R"({"input":{"0":")" + std::string(max_note_line_bytes, 'q') + "\"}}",
               Errc::limit_exceeded, "orient=\"records\"");
  const std::string structured = R"({"input":{"dose":1},"output":{"dose":2}})";
  EXPECT_EQ(
      notes_of(structured + '\n' + R"({"input":{"dose":3},"output":{"dose":4}})").notes.size(), 2U);
}

TEST_F(OrdinaryExportsTest, PythonsListsOfMessagesAreRead) {
  const std::string user = "{'role': 'user', 'content': 'q'}";
  const std::string assistant = "{'content': 'a', 'role': 'assistant', 'tool_calls': None}";
  const std::string call =
      "{'content': None, 'role': 'assistant', 'tool_calls': array([{'id': np.str_('1')}],\n "
      "dtype=object)}";
  for (const std::string& bytes :
       {fmt::format("messages\n\"[{}, {}]\"\n", user, assistant),
        fmt::format("messages\n\"[{}\n {}\n {}]\"\n", user, call, assistant),
        fmt::format("prompt,completion\n\"[{}]\",\"[{}]\"\n", user, assistant),
        fmt::format("input,answer\n\"({},)\",a\n", user),
        fmt::format("instruction,output\nq,\"{}\"\n", assistant),
        fmt::format(R"({{"messages":"[{}, {}]"}})", user, assistant),
        fmt::format(R"({{"input":"q","output":[{}]}})", answer)})
    EXPECT_EQ(notes_of(bytes).notes.at(0).turns, exchange) << bytes;
  const std::string named = fmt::format("chat\n\"[{}, {}]\"\n", user, assistant);
  EXPECT_EQ(notes_of(named, {.text = "chat"}).notes.at(0).turns, exchange);
  EXPECT_TRUE(notes_of(named, {.text = "chat", .is_of_earlier_run = true}).notes.at(0).is_plain());
  EXPECT_EQ(notes_of("history,input,answer\n\"[('q', 'a')]\",r,b\n").notes.at(0).turns.size(), 4U);
  EXPECT_EQ(notes_of("input,answer\nq,\"[{'role': 'assistant', 'content': '\\xa0\\U000e0041'}]\"\n")
                .notes.at(0)
                .turns.at(1)
                .text,
            "\u00a0\U000e0041");
  EXPECT_EQ(notes_of("input,answer\nq,[{'from': 'May'}]\n").notes.at(0).text, "[{'from': 'May'}]");
  expect_error("messages\n\"[" + user + ", {'role': 'assi\"\n", Errc::malformed, "cut short");
}

TEST_F(OrdinaryExportsTest, NaNIsNullAndANumberIsItsText) {
  const auto answer_in = [this](const std::string& rest) {
    return notes_of(R"({"kg":NaN,"prompt":"NaN",)" + rest + "}").notes.at(0).text;
  };
  for (const std::string key : {"completion", "output", "answer", "response"}) {
    EXPECT_EQ(answer_in('"' + key + "\":250.00"), "250.00") << key;
    EXPECT_EQ(answer_in('"' + key + "\":false"), "false") << key;
  }
  EXPECT_EQ(answer_in(R"("output":0.9,"answer":"a")"), "a");
  EXPECT_EQ(answer_in(R"("answer":[NaN,-Infinity,"\"NaN"])"), R"([null,"-Infinity","\"NaN"])");
  EXPECT_EQ(notes_of(chat_of({question, said("assistant", "1.50")})).notes.at(0).turns.at(1).text,
            "1.50");
  const std::string alpaca = R"({"instruction":"q","input":7,"output":"a"})";
  EXPECT_EQ(notes_of(alpaca).notes.at(0).prompt, "q\n\n7\n\n");
  EXPECT_EQ(notes_of(alpaca, {.is_of_earlier_run = true}).notes.at(0).prompt, "q\n\n");
}

TEST_F(OrdinaryExportsTest, ToolsAndEmptyTurnsAreLeftOut) {
  const std::string result = said("tool", R"([{"type":"image"}])");
  const std::vector<std::string> middles[] = {
      {said("assistant", "null")},
      {said("user", R"(" ")"), said("assistant", R"("")")},
      {R"({"role":"assistant","tool_calls":[{"id":"1"}]})", result, result},
      {R"({"role":"assistant","content":"One moment.","function_call":{"name":"f"}})",
       said("function", "null")},
      {R"({"type":"function_call","name":"f"})", R"({"type":"function_call_output"})"},
      {said("assistant", R"([{"type":"text","text":"One moment."},{"type":"tool_use"}])"),
       said("user", R"([{"type":"tool_result","content":"x"}])")},
      {said("assistant", R"([{"type":"thinking","thinking":"x"},{"type":"tool_use"}])")}};
  for (std::vector<std::string> messages : middles) {
    messages.insert(messages.begin(), question);
    messages.push_back(answer);
    for (const ReadOptions& options : {generation, verbatim_reading(generation)}) {
      const NoteFile file = notes_of(chat_of(messages), options);
      EXPECT_EQ(file.notes.at(0).turns, exchange) << chat_of(messages);
      EXPECT_GT(file.report.count_of("tool_turns") + file.report.count_of("empty_turns"), 0U);
    }
  }
  const std::string call = R"({"role":"assistant","content":"","tool_calls":[{"id":"1"}]})";
  const NoteFile earlier = notes_of(chat_of({question, call, answer}), {.is_of_earlier_run = true});
  EXPECT_EQ(earlier.notes.at(0).turns.size(), 3U);
  const std::string long_result = said("tool", ('"' + std::string(200, 'x') + '"').c_str());
  const NoteFile file = notes_of(chat_of({question, call, long_result, answer}) +
                                 chat_of({question, call, result, answer, question, answer}));
  EXPECT_EQ(file.report.count_of("tool_conversations"), 1U);
}

TEST_F(OrdinaryExportsTest, SpeakersAlternateAndTheLastAnswerEndsTheConversation) {
  const std::string empty = said("assistant", R"("")"), blank = said("user", R"("")");
  const auto turns = [this](const std::vector<std::string>& messages, const ReadOptions& options) {
    return notes_of(chat_of(messages), options).notes.at(0).turns;
  };
  EXPECT_EQ(turns({question, empty, question, answer}, generation).at(0).text, "q\n\nq");
  EXPECT_EQ(turns({question, answer, blank, answer}, generation), exchange);
  EXPECT_EQ(turns({question, answer, question}, generation), exchange);
  EXPECT_EQ(turns({question, answer, question, empty}, generation), exchange);
  // A model is asked the closing message, even a blank one.
  EXPECT_EQ(turns({question, answer, question}, verbatim_reading(generation)).size(), 3U);
  EXPECT_EQ(turns({question, answer, blank}, verbatim_reading(generation)).size(), 3U);
}

TEST_F(OrdinaryExportsTest, AColumnCalledInputIsATextWithoutAnAnswer) {
  for (const std::string name : {"input", "prompt", "instruction", "output"}) {
    EXPECT_THAT(texts("mrn," + name + "\n1,a\n", {.text = name}), ElementsAre("1: a"));
    EXPECT_THAT(texts(R"({"mrn":1,")" + name + R"(":"a"})", {.text = name}), ElementsAre("1: a"));
  }
  const Note labelled = notes_of("input,output\na,cut\n", {.label = "output"}).notes.at(0);
  EXPECT_TRUE(labelled.is_plain());
  EXPECT_THAT(labelled.known().labels, ElementsAre("cut"));
  for (const ReadOptions& options :
       {ReadOptions{.text = "input"}, ReadOptions{.asked = {.labels = {"cut"}}}})
    EXPECT_THAT(texts("mrn,history,input\n1,gout,a\n", verbatim_reading(options)),
                ElementsAre("1: a"));
  ReadOptions unanswered = generation;
  unanswered.text = "input";
  expect_error("input,summary\na,b\n", Errc::malformed, "--answer", unanswered);
}

TEST_F(OrdinaryExportsTest, ATooWideTableIsToldTheLimit) {
  const std::string commas(max_columns, ',');
  expect_error("Export\nmrn,text" + commas + "x\n1,a\n", Errc::limit_exceeded,
               ":2: the row has 4098 cells; the limit is 4096");
  write("labels.csv", "mrn,label" + commas + "x\n1,a\n");
  EXPECT_THAT(texts("mrn,text\n1,a\n", {.label_file = (folder() / "labels.csv").string()}),
              ElementsAre(::testing::HasSubstr("the limit is 4096")));
  // Another separator may still divide the rows.
  EXPECT_THAT(texts("mrn\ttext\n1\ta" + commas + "\n"), ElementsAre("1: a" + commas));
}

}  // namespace hippocrypt::notes::ordinary_exports_test
