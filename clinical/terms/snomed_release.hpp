// Reads SNOMED CT in its release format, RF2.
#pragma once

#include <span>

#include "clinical/terms/index_builder.hpp"
#include "task/notes/reading/text_file.hpp"

namespace hippocrypt::task {

inline constexpr const char* snomed_vocabulary = "SNOMED CT";

// Takes the first characters of a file.
bool begins_snomed_descriptions(std::string_view start);

// Takes files of descriptions, and any file of concepts. A concept's domain is its semantic tag.
// Errors name the file: malformed, unsupported (a release that is no snapshot), limit_exceeded, io.
Status read_snomed_release(std::span<const notes::InputFile> files, const notes::Decoding& decoding,
                           IndexBuilder& builder);

}  // namespace hippocrypt::task
