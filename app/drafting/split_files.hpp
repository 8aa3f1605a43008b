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
/// training file with which it has the most words in common, unless another source is as near.
std::vector<NotesSource> sources_of_paths(std::span<const std::string> paths);

/// Moves such paths from options.notes to options.with_splits, unless each path has a hospital of
/// its own. Errors: invalid_config (one held-out file is given for several hospitals).
Status join_split_files(DraftOptions& options, const OnNotice& note);

/// Refuses to make one of several hospitals of a path that is named like a held-out split, unless
/// `hospitals` names each source. Errors: invalid_config (also if one of those names is a split's).
Status check_no_split_is_trained(std::span<const NotesSource> sources,
                                 std::span<const std::string> hospitals);

}  // namespace hippocrypt::app
