#include "task/generation/text_stream.hpp"

#include <algorithm>

#include "base/trim.hpp"

namespace hippocrypt::task {

bool TextStream::push(std::uint32_t token) {
  const std::lock_guard lock{mutex_};
  append(decoder_.push(token));
  return !has_ended_;
}

std::string TextStream::finish() {
  const std::lock_guard lock{mutex_};
  if (!has_ended_) append(decoder_.finish());
  is_finished_ = true;
  return std::string{settled()};
}

std::string TextStream::extend(std::string_view more) {
  const std::lock_guard lock{mutex_};
  HIPPOCRYPT_CHECK(is_finished_);
  if (!has_ended_) append(more);
  return std::string{settled()};
}

void TextStream::clear() {
  const std::lock_guard lock{mutex_};
  HIPPOCRYPT_CHECK(is_finished_ && taken_ == 0);
  text_.clear();
  has_ended_ = false;
}

std::string TextStream::take_piece() {
  const std::lock_guard lock{mutex_};
  const std::string_view all = settled();
  std::string piece{all.substr(std::min(taken_, all.size()))};
  taken_ += piece.size();
  return piece;
}

void TextStream::append(std::string_view piece) {
  const std::size_t searched = text_.size();
  text_ += trims_ && text_.empty() ? after_spaces(piece) : piece;
  std::size_t end = std::string::npos;
  for (const std::string& stop : stops_)
    end = std::min(end, text_.find(stop, searched - std::min(searched, stop.size())));
  has_ended_ = end != std::string::npos;
  if (has_ended_) text_.resize(end);
}

/// Leaves out what may yet become a stop text, or the white space at the end.
std::string_view TextStream::settled() const {
  std::string_view open =
      has_ended_ || is_finished_ ? std::string_view{} : std::string_view{text_}.substr(taken_);
  const auto may_follow = [&open](const std::string& stop) { return stop.starts_with(open); };
  while (!open.empty() && std::ranges::none_of(stops_, may_follow)) open.remove_prefix(1);
  const std::string_view text{text_.data(), text_.size() - open.size()};
  return trims_ ? without_outer_spaces(text) : text;
}

}  // namespace hippocrypt::task
