#pragma once
// The page that is meant for publication: `result.html`, and the output of `report --shareable`.

#include <string>

#include "app/records/result/result_document.hpp"

namespace hippocrypt::app {

/// Returns a whole page. It opens with the result and a chart of epsilon by round, and all that
/// grows with the labels, hospitals or rounds is in its appendix. Without an evaluation, it shows
/// nothing but the model's history. The footer names `software`, if that is given.
std::string result_page(const SharedResult& result, const std::string& software = {});

}  // namespace hippocrypt::app
