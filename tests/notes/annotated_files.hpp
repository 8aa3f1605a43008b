#pragma once
// Helpers for tests of annotated notes.

#include <sstream>
#include <string>
#include <vector>

#include "task/notes/prompt_pair.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {

/// Returns "kind:marked bytes@begin" for every span.
inline std::vector<std::string> marked_in(const Note& note) {
  std::vector<std::string> marked;
  for (const Mention& mention : note.known().mentions) {
    marked.push_back(mention.kind + ":" + std::string{text_at(note.text, mention.span())} + "@" +
                     std::to_string(mention.span().begin));
  }
  return marked;
}

inline std::string facts_json(const Note& note) { return prompt_pair(note).completion; }

inline bool has_valid_spans(const Note& note) { return note.known().has_valid_mentions(note.text); }

inline std::vector<std::string> labels_in(const Note& note) {
  return note.annotations ? note.annotations->labels : std::vector<std::string>{};
}

inline Result<NoteFile> read_from_memory(const std::string& bytes,
                                         const ReadOptions& options = {}) {
  std::istringstream pipe{bytes};
  return read_notes(pipe, "memory", options);
}

class AnnotatedFiles : public NoteFiles {
 protected:
  Result<NoteFile> read_brat(const std::string& text, const std::string& annotations,
                             const ReadOptions& options = {}) const {
    write("brat/a.txt", text);
    write("brat/a.ann", annotations);
    return read_notes(folder() / "brat", options, FileNames::shown);
  }

  /// Returns the completion of the one document, or the error.
  std::string brat_facts(const std::string& text, const std::string& annotations,
                         const ReadOptions& options = {}) const {
    const auto file = read_brat(text, annotations, options);
    return file ? facts_json(file->notes.at(0)) : file.error().detail;
  }
};

}  // namespace hippocrypt::notes
