// Reviews and accepts what a study asks of a hospital, as `study accept` does.

#include <fmt/format.h>

#include "app/study/terms.hpp"
#include "base/file.hpp"
#include "cli/console/worker/works.hpp"
#include "cli/support/app_names.hpp"

namespace hippocrypt::cli {
namespace {

PartyChoices party_choices_in(const Json& request) {
  const Json source = field_in(request, "notes");
  PartyChoices choices;
  choices.name = text_in(request, "name");
  choices.notes = {text_in(source, "path"), reading_in(source)};
  choices.model = text_in(request, "model");
  choices.start = text_in(request, "start");
  choices.is_practice = is_set(request, "practice");
  for (const char* key : {"budget", "collusion_budget"}) {
    const std::string limit = text_in(request, key);
    if (!limit.empty()) choices.overrides.push_back(fmt::format("hospital.{}={}", key, limit));
  }
  return choices;
}

Json proposal_json(const Proposal& proposal) {
  Json review = checks_json(proposal.checks);
  review["terms"] = terms_text(proposal);
  review["new_terms"] = new_terms_text(proposal);
  review["has_new_terms"] = stored_terms_text(proposal) != proposal.accepted_terms;
  review["fingerprint"] = proposal.offer.fingerprint;
  review["roster_fingerprint"] = proposal.roster_fingerprint;
  review["needs_consent"] = proposal.needs_consent;
  review["changes"] = Json::array();
  for (const SettingChange& change : proposal.changes) {
    review["changes"].push_back({{"key", change.key},
                                 {"before", change.before},
                                 {"after", change.after},
                                 {"concerns_privacy", change.concerns_privacy()}});
  }
  return review;
}

}  // namespace

Result<Json> accept_work(const Json& request) {
  const auto now = WallTime::clock::now();
  const std::string file = text_in(request, "file");
  HIPPOCRYPT_TRY(const StudyOffer offer,
                 file.empty() ? StudyOffer::fetch({}) : StudyOffer::read(file, {}, now));
  HIPPOCRYPT_TRY(const Proposal proposal, Proposal::review(offer, party_choices_in(request)));
  if (!request.contains("fingerprint")) return proposal_json(proposal);
  if (text_in(request, "fingerprint") != offer.fingerprint) {
    return Error{Errc::mismatch,
                 "these are not the settings that you have reviewed; review them again"};
  }
  HIPPOCRYPT_TRY_VOID(first_failure(proposal.checks));
  HIPPOCRYPT_TRY_VOID(proposal.accept(text_in(request, "shared_noise")));
  if (offer.invitation && !is_there(proposal.party.certificate)) {
    HIPPOCRYPT_TRY_VOID(write_study_request(proposal.party, now));
  }
  return Json::object();
}

}  // namespace hippocrypt::cli
