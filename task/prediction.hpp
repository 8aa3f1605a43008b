#pragma once
// What a model is asked about a document, and what it answers, whichever way it computes that.

#include <atomic>
#include <memory>
#include <optional>
#include <span>
#include "base/progress_listener.hpp"
#include "task/answers/answer_kind.hpp"
#include "task/example.hpp"
#include "task/notes/mention.hpp"
#include "task/notes/structure.hpp"
#include "task/sequences/token_sequence.hpp"

namespace hippocrypt::task {

struct NameReading;
class RowMemo;
class TaskModel;
class TermList;
class TextWriter;

struct Request {
  TaskConfig task = {};    ///< if it is undeclared, the model's record and `flags` decide
  TaskConfig flags = {};   ///< from a command line; an empty or zero member says nothing
  std::size_t batch = 32;  ///< windows side by side, at most; 0: a pipeline chooses
  bool is_free = false;    ///< values need not be spans of the document
  /// Facts of lower confidence are left out. Tables and questions fill in the model's default.
  std::optional<double> threshold = {};
  double loss_clip = 0;     ///< the most that a loss counts
  RowMemo* memo = nullptr;  ///< null: a trained head always runs its encoder
  /// A local trained head computes a window that recurs only once, and a decoder does so with the
  /// common beginning of its prompts. The time then shows what else it has read, so this is not
  /// for a service.
  bool remembers_windows = false;
  /// Decides the assertions that it has learned, for the facts that the first model finds.
  std::shared_ptr<TaskModel> assertion_model = {};
  /// A head returns every word as a fact, with the probability that it has any of task.kinds.
  bool by_word = false;
  std::shared_ptr<const TermList> terms = {};  ///< null: a trained head uses the list of its task
  // The rest is for written answers.
  DecodingChanges decoding = {};  ///< A pipeline applies them to task.decoding.
  std::uint64_t seed = 1;
  std::string schema_file = {}, json_schema = {};  ///< A pipeline reads the one into the other.
  /// Is the kind of all scored references. Without it each reference decides for itself, so that
  /// in a private evaluation no patient can change the counts of another.
  std::optional<AnswerKind> answer_kind = {};
};

/// Points into a note, which must outlive it.
struct Document {
  const notes::Note* note = nullptr;
  std::string_view text = {};
  /// Unless it is empty, this contains `text` and is asked as it is, without template or windows.
  std::string_view own_prompt = {};
  bool needs_answer = false;  ///< a model guesses even if it finds nothing to read
  /// A task without answers is scored on these, instead of a note and its text.
  std::span<const TokenSequence> sequences = {};
  /// The further notes of its case. A pipeline reads them too, and a Predictor does not.
  std::vector<const notes::Note*> other_notes = {};
};
using Documents = std::vector<Document>;

struct WindowLabels {
  notes::TextPlace place;  ///< bytes of the document
  std::size_t tokens = 0;  ///< of the window, without the template's; at least 1
  std::vector<double> probabilities = {};
};

/// The sentence that adds most to a label's logit. It points into a note, which must outlive it.
struct Evidence {
  std::size_t label = 0;  ///< its place in task.labels
  const notes::Note* note = nullptr;
  std::string_view text = {};  ///< lies within that note's document
};

/// Each task fills the members that it asks for.
struct Prediction {
  /// In the order of the document; those without a place come last. No kind is twice at one place.
  /// A value is the text at its place, with one space for each run of white space. Only
  /// Request::is_free gives mentions without a place.
  std::vector<notes::Mention> mentions = {};
  /// Windows that were asked about; 0 for a blank document, or a prompt that is too long.
  std::size_t windows = 0;
  bool is_cut_short = false;  ///< an answer reached its token limit, so facts may be missing
  /// In the order of task.labels; none for a blank document. Those of a field sum to 1, except
  /// with multi_label.
  std::vector<double> probabilities = {};
  double label_threshold = 0.5;  ///< With multi_label, the labels above it are chosen.
  std::vector<WindowLabels> by_window = {};
  /// A model with links also gives the marked mentions of an annotated note its own links.
  std::vector<notes::Mention> linked_marks = {};
  double loss = 0;  ///< the mean of the learned tokens; NaN if it could not be computed
  /// Says that facts were sought in parts of the document, as it is longer than the window.
  bool is_divided = false;
  /// A predictor that has found the document's structure passes it on with its mentions.
  std::vector<notes::Sentence> sentences = {};
  /// A trained head's mean logits over so many tokens, from which those of a case are derived.
  std::vector<float> logits = {};
  std::size_t pooled_tokens = 0;
  /// A head with name features keeps what it has read, from which a case's answer is derived.
  std::shared_ptr<const NameReading> reading = {};
  /// Such a head explains the chosen labels and the three likeliest of each field. A label for
  /// which no sentence stands out has no entry.
  std::vector<Evidence> evidence = {};
  std::string answer = {};    ///< is what a decoder has written, without outer white space
  bool is_input_cut = false;  ///< it has not read the whole input for that answer
  /// Has a bit for each field whose answer the text leaves in doubt. No threshold passes these.
  std::uint64_t doubtful_fields = 0;
  bool is_loop_cut = false;  ///< the loop guard has ended `answer` before its repeats
  /// Holds the decoder's own text if `answer` has quotes from the input.
  std::optional<std::string> before_quotes = {};
  /// With task.answer_values, has the probability of each field's tokens in `answer`.
  std::vector<double> field_confidences = {};
};
using Predictions = std::vector<Prediction>;

class Predictor {
 public:
  virtual ~Predictor() = default;

  /// Returns one prediction for each document, which does not depend on the others, and advances
  /// `progress` by one for each. Errors: cancelled (by `stop`); those of the tokenizer and the
  /// model.
  virtual Result<Predictions> predict(std::span<const Document> documents,
                                      ProgressListener& progress,
                                      const std::atomic<bool>& stop) = 0;

  /// Returns the writer of a predictor of free text, and else null. Once that is shared, any number
  /// of threads may call predict().
  virtual TextWriter* writer() { return nullptr; }
};

}  // namespace hippocrypt::task
