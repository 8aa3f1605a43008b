// Recognises a terminology by its form, and reads the forms that are no tables.
#pragma once

#include "clinical/terms/index_builder.hpp"
#include "task/notes/reading/text_file.hpp"

namespace hippocrypt::task {

// The errors of these functions lack the file's name.

// Reads OBO, or lines of a code and its term as in the text files of ICD-10-CM. Returns false for
// other forms. Errors: unsupported (a form that is known, but not read), those of IndexBuilder.
Result<bool> read_term_lines(notes::TextFile& file, IndexBuilder& builder);

// Takes the start of a file without a header. Errors: malformed (most lines are no terms).
Status check_plain_list(std::string_view start);

// Refuses a code such as 9.0E+17. Errors: malformed.
Status check_unrounded_code(std::string_view code);

}  // namespace hippocrypt::task
