#pragma once
// What a note file may hold. Files are read as a stream, so that memory grows with the notes alone:
// by their text and at most half a kilobyte for each. A NoteStream holds only a batch of them.
// reading/containers/unpack_limits.hpp has the limits of compressed files and archives.

#include <cstddef>

namespace hippocrypt::notes {

inline constexpr std::size_t max_note_file_bytes = std::size_t{64} << 30;  ///< plain or unpacked
inline constexpr std::size_t max_note_line_bytes = std::size_t{4} << 20;   ///< also a row, a text
inline constexpr std::size_t max_notes = 10'000'000;                       ///< in a file
inline constexpr std::size_t max_columns = 4096;                           ///< of a table

}  // namespace hippocrypt::notes
