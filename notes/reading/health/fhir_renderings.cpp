#include "notes/reading/health/fhir_renderings.hpp"

#include <algorithm>
#include <unordered_set>

#include "notes/note_line.hpp"
#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding other_renderings{"other_renderings",
                                   "further renderings of documents that were read as text"};
constexpr std::size_t ambiguous_binary = static_cast<std::size_t>(-1);

}  // namespace

std::string choose_rendering(FhirRenderings& renderings, NoteSource& source) {
  std::vector<Attachment> attachments = std::move(renderings.attachments);
  std::erase_if(attachments, [](const Attachment& a) { return a.has_text() && is_blank(a.text); });
  const auto best = std::ranges::min_element(attachments, {}, &Attachment::kind);
  if (best == attachments.end() || !best->has_text()) {
    for (const Attachment& other : attachments) report_attachment(other, renderings.name, source);
    if (attachments.empty() && renderings.results.empty() && is_blank(renderings.conclusion))
      ++source.report.without_text;
    return std::move(renderings.conclusion);
  }
  renderings.results.clear();
  report_attachment(*best, renderings.name, source);
  if (attachments.size() == 1) return std::move(best->text);
  // Attachments of one kind with different texts are the parts of the document.
  std::string text;
  std::unordered_set<std::string_view> parts;
  for (const Attachment& attachment : attachments) {
    if (!attachment.has_text()) {
      report_attachment(attachment, renderings.name, source);
    } else if (attachment.kind == best->kind && parts.insert(attachment.text).second) {
      text.append(text.empty() ? "" : "\n\n").append(attachment.text);
    } else {
      source.report.count(other_renderings);
    }
  }
  return text;
}

std::uint32_t FhirBinaries::add_scope(std::uint32_t parent) {
  parents_.push_back(parent);
  return static_cast<std::uint32_t>(parents_.size() - 1);
}

void FhirBinaries::add(std::uint32_t scope, std::string_view url, std::string_view id,
                       Attachment content) {
  // An absolute URL names the server, so it holds outside its Bundle too.
  const std::pair<std::uint32_t, std::string> names[] = {
      {url.starts_with("http") ? 0 : scope, std::string{url}},
      {scope, id.empty() ? "" : "Binary/" + std::string{id}}};
  for (const auto& name : names) {
    if (name.second.empty()) continue;
    const auto [known, is_new] = positions_.try_emplace(name, contents_.size());
    if (known->second >= contents_.size()) continue;
    if (contents_[known->second].text != content.text) known->second = ambiguous_binary;
  }
  stored_bytes_ += content.text.size();
  contents_.push_back(std::move(content));
}

const Attachment* FhirBinaries::find(std::uint32_t scope, std::string_view link) const {
  link = link.substr(0, link.find("/_history/"));
  const std::size_t relative = link.rfind("/Binary/");
  for (const std::string_view name : {link, link.substr(relative + 1)}) {
    for (std::uint32_t at = scope;; at = parents_[at]) {
      const auto found = positions_.find({at, std::string{name}});
      if (found != positions_.end()) {
        return found->second == ambiguous_binary ? nullptr : &contents_[found->second];
      }
      if (at == 0) break;
    }
  }
  return nullptr;
}

Status FhirBinaries::resolve(FhirRenderings& renderings) {
  for (Attachment& attachment : renderings.attachments) {
    if (attachment.kind != Attachment::Kind::linked) continue;
    const Attachment* content = find(renderings.scope, attachment.text);
    if (content == nullptr) continue;
    copied_bytes_ += content->text.size();
    if (copied_bytes_ > 3 * stored_bytes_ + max_attachment_bytes) {
      return Error{Errc::limit_exceeded,
                   "the same Binary resources are attached to so many documents that their copies "
                   "exceed three times their size; export each document with its own data"};
    }
    attachment = *content;
  }
  return {};
}

}  // namespace hippocrypt::notes
