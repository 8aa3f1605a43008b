// Reads the rows of a terminology.
#pragma once

#include <span>

#include "clinical/terms/index_builder.hpp"
#include "task/notes/reading/text_file.hpp"

namespace hippocrypt::task {

// The first file has the terms, and the others are OMOP's or SNOMED CT's. Errors name the file
// and the line: malformed (also if no term is left), limit_exceeded, io, unsupported.
Status read_term_tables(std::span<const notes::InputFile> tables, const notes::Decoding& decoding,
                        IndexBuilder& builder, bool is_list);

}  // namespace hippocrypt::task
