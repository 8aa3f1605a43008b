#pragma once
// Recognises files such as train.csv and test.csv as the splits of one hospital's notes.

#include <span>
#include <string>
#include <vector>

#include "app/drafting/draft_options.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Returns one source for each hospital. A path that is named like a held-out split joins the
/// training file with which it has the most words in common, unless several have as many.
std::vector<NotesSource> sources_of_paths(std::span<const std::string> paths);

/// Moves such paths from options.notes to options.with_splits, unless each path has a hospital of
/// its own. Errors: invalid_config (one held-out file is given for several hospitals).
Status join_split_files(DraftOptions& options, const OnNotice& note);

/// Warns of each hospital that is named like a held-out split, and yet will be trained on.
void warn_of_trained_splits(const std::vector<NotesSource>& sources,
                            const std::vector<HospitalName>& names, const OnNotice& note);

}  // namespace hippocrypt::app
