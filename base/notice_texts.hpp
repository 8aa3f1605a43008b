#pragma once

#include <string>
#include <vector>

#include "hippocrypt/notice.hpp"

namespace hippocrypt {

/// Returns the texts alone, for the released fields that are lists of sentences.
inline std::vector<std::string> texts_of(const std::vector<Notice>& notices) {
  std::vector<std::string> texts;
  texts.reserve(notices.size());
  for (const Notice& notice : notices) texts.push_back(notice.text);
  return texts;
}

}  // namespace hippocrypt
