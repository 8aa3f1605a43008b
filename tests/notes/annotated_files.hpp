#pragma once
// Helpers for tests of annotated notes.

#include <sstream>
#include <string>
#include <vector>

#include "notes/note_spans.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {

/// Returns "kind:marked bytes@begin" for every span.
inline std::vector<std::string> marked_in(const Note& note) {
  std::vector<std::string> marked;
  if (!note.annotations) return marked;
  for (const Span& span : note.annotations->spans) {
    marked.push_back(span.kind + ":" + note.prompt.substr(span.begin, span.end - span.begin) + "@" +
                     std::to_string(span.begin));
  }
  return marked;
}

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
    return file ? file->notes.at(0).text : file.error().detail;
  }
};

}  // namespace hippocrypt::notes
