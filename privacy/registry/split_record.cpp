#include "privacy/registry/split_record.hpp"

#include "base/file.hpp"
#include "privacy/registry/account_overlap.hpp"

namespace hippocrypt::privacy {
namespace {

struct SplitFiles {
  std::filesystem::path id_rule, trained, heldout;
};

SplitFiles split_files(const std::filesystem::path& home, const std::string& hospital) {
  const auto folder = home / "splits" / hospital;
  return {folder / "id_rule.tags", folder / "trained.tags", folder / "heldout.tags"};
}

Result<NoteTags> tags_if_any(const std::filesystem::path& path) {
  if (!is_there(path)) return NoteTags{};
  return read_tags(path);
}

Result<SplitTags> read_split(const std::filesystem::path& home, const std::string& hospital) {
  const SplitFiles files = split_files(home, hospital);
  SplitTags known;
  HIPPOCRYPT_TRY(known.id_rule, tags_if_any(files.id_rule));
  HIPPOCRYPT_TRY(known.heldout, tags_if_any(files.heldout));
  // An account of an earlier release has only the tags of its training notes.
  HIPPOCRYPT_TRY(known.trained,
                 tags_if_any(is_there(files.trained) ? files.trained : tags_file(home, hospital)));
  return known;
}

bool continues_split(const SplitTags& now, const SplitTags& known) {
  return (known.id_rule.certain.empty() || known.id_rule == now.id_rule) &&
         common_notes(now.heldout, known.trained) == 0 &&
         common_notes(now.trained, known.heldout) == 0;
}

}  // namespace

bool keeps_split(const std::filesystem::path& home, const std::string& hospital,
                 const SplitTags& keyed) {
  const auto known = read_split(home, hospital);
  return known && continues_split(keyed, *known);
}

NoteTags split_id_rule(const std::filesystem::path& home, const std::string& hospital) {
  const auto rule = read_tags(split_files(home, hospital).id_rule);
  return rule ? *rule : NoteTags{};
}

Result<NoteTags> tags_of_both_sides(const std::filesystem::path& home,
                                    const std::string& hospital) {
  const SplitFiles files = split_files(home, hospital);
  HIPPOCRYPT_TRY(const NoteTags trained, read_tags(files.trained));
  HIPPOCRYPT_TRY(const NoteTags heldout, read_tags(files.heldout));
  return trained.joined(heldout);
}

Result<bool> remember_split(const std::filesystem::path& home, const std::string& hospital,
                            const SplitTags& keyed) {
  const SplitFiles files = split_files(home, hospital);
  HIPPOCRYPT_TRY(const SplitTags known, read_split(home, hospital));
  if (!continues_split(keyed, known)) {
    HIPPOCRYPT_TRY_VOID(add_tags(files.trained, known.trained));
    return false;
  }
  HIPPOCRYPT_TRY_VOID(add_tags(files.trained, known.trained.joined(keyed.trained)));
  HIPPOCRYPT_TRY_VOID(add_tags(files.heldout, keyed.heldout));
  HIPPOCRYPT_TRY_VOID(add_tags(files.id_rule, keyed.id_rule));
  return true;
}

}  // namespace hippocrypt::privacy
