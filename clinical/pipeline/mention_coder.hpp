#pragma once
// Looks mentions up in the part of a terminology that their kind is limited to.

#include <map>

#include "clinical/terms/terminology.hpp"
#include "hippocrypt/model.hpp"

namespace hippocrypt::app {

/// Any number of threads may use it at once.
class MentionCoder {
 public:
  /// Opens options.codes. Limits must name one of `kinds`, if there are any. Errors:
  /// invalid_config; those of Terminology. With `kind_of_list` it is read as a list of terms, which
  /// have that kind unless it is empty.
  static Result<MentionCoder> open(const ModelOptions& options,
                                   const std::vector<std::string>& kinds,
                                   const std::optional<std::string>& kind_of_list = {});

  /// Lets `other` answer for a kind. From then on, all other kinds get no codes.
  void take_for_kind(const std::string& kind, const MentionCoder& other);
  /// Gives the terms that the limits of this kind allow.
  void for_each_term(std::string_view kind,
                     const std::function<void(const task::ListedTerm&)>& take) const {
    if (const auto& filter = filter_of(kind)) terminology_.for_each_term(*filter, take);
  }

  /// The prefixes of `kind` make no difference.
  std::optional<CodeMatch> match(std::string_view kind, std::string_view mention,
                                 std::vector<std::string>* rivals = nullptr) const;
  /// Returns the terms of a code that the limits of this kind allow.
  std::vector<std::string> terms_of(std::string_view kind, std::string_view code) const;

  const task::Terminology& terminology() const { return terminology_; }
  /// Returns a text that changes with the terms, the limits and the threshold.
  const std::string& identity() const { return identity_; }

 private:
  explicit MentionCoder(task::Terminology terminology) : terminology_{std::move(terminology)} {}
  /// Gives the kinds that have no limit the OMOP domains that fit their names.
  Status choose_domains(const std::vector<std::string>& kinds, const OnNotice& note);
  const std::optional<task::CodeFilter>& filter_of(std::string_view kind) const;

  task::Terminology terminology_;
  /// The empty kind stands for all others. A kind without a filter gets no codes.
  std::map<std::string, std::optional<task::CodeFilter>, std::less<>> filters_;
  std::multimap<std::string, std::shared_ptr<const MentionCoder>, std::less<>> by_kind_;
  double threshold_ = 0;
  std::string identity_;
};

}  // namespace hippocrypt::app
