#include "task/notes/reading/marks.hpp"

namespace hippocrypt::notes {

Status Marks::add(const Mark& mention) {
  constexpr std::size_t most_bytes = std::size_t{64} << 20;
  bytes += sizeof mention + mention.kind.size() + mention.quote.size() + mention.value.size() +
           mention.id.size() + mention.pieces.size() * sizeof(Stretch);
  for (const MentionAttribute& attribute : mention.attributes) {
    bytes += sizeof attribute + attribute.name.size() + attribute.value.size();
  }
  if (bytes > most_bytes) {
    return Error{Errc::limit_exceeded,
                 "the annotations of one document take more than 64 MiB; split the document"};
  }
  mentions.push_back(mention);
  return {};
}

}  // namespace hippocrypt::notes
