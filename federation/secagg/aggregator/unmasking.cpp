#include "federation/secagg/aggregator/unmasking.hpp"

#include <algorithm>
#include <functional>
#include <optional>

namespace hippocrypt::federation::secagg {
namespace {

using ShareOf = std::function<const ShareBytes&(MemberIndex)>;
using IsRight = std::function<bool(const SecretBytes&)>;

std::vector<SharePoint> points_of(const std::vector<MemberIndex>& members) {
  std::vector<SharePoint> points(members.size());
  std::transform(members.begin(), members.end(), points.begin(), point_of);
  return points;
}

std::vector<const ShareBytes*> shares_of(const std::vector<MemberIndex>& members,
                                         const ShareOf& share_of) {
  std::vector<const ShareBytes*> shares;
  shares.reserve(members.size());
  for (const MemberIndex member : members) shares.push_back(&share_of(member));
  return shares;
}

/// Looks for `threshold` right shares among those of all who answered. Whoever sent a wrong one is
/// asked last from then on, so that one liar costs one search, not one for every secret.
class ShareSearch {
 public:
  /// At least `threshold` members answered.
  ShareSearch(std::vector<MemberIndex> answered, std::size_t threshold)
      : answered_{std::move(answered)}, threshold_{threshold} {
    HIPPOCRYPT_CHECK(threshold_ >= 1 && answered_.size() >= threshold_);
    use_first();
  }

  /// The secret that the shares of some `threshold` members give and that `is_right` accepts;
  /// nothing if none of the tried ones does. First the first ones; then sets in which one or two of
  /// them are replaced, at most max_tries over all calls.
  std::optional<SecretBytes> find(const ShareOf& share_of, const IsRight& is_right) {
    SecretBytes secret = first_->combine(shares_of(first_choice(), share_of));
    if (is_right(secret)) return secret;
    return search(share_of, is_right);
  }

  /// Members whose share did not lie on the polynomial of a secret that was found, where that is
  /// the explanation with the fewest liars.
  const Members& faulty() const { return faulty_; }
  /// Whether wrong shares came that cannot be told from right ones.
  bool has_unknown_liars() const { return has_unknown_liars_; }

  static constexpr std::size_t max_tries = 4096;

 private:
  using Choice = std::vector<MemberIndex>;

  Choice first_choice() const {
    return {answered_.begin(), answered_.begin() + static_cast<std::ptrdiff_t>(threshold_)};
  }

  std::optional<SecretBytes> attempt(const Choice& choice, const ShareOf& share_of,
                                     const IsRight& is_right) const {
    SecretBytes secret =
        Interpolation{points_of(choice), SharePoint{0}}.combine(shares_of(choice, share_of));
    if (is_right(secret)) return secret;
    return std::nullopt;
  }

  std::optional<SecretBytes> search(const ShareOf& share_of, const IsRight& is_right) {
    const std::size_t spare = answered_.size() - threshold_;
    const Choice first = first_choice();
    std::optional<SecretBytes> found;
    const auto try_choice = [&](const Choice& choice) {
      if (tries_ >= max_tries) return true;
      ++tries_;
      found = attempt(choice, share_of, is_right);
      if (found) note_faulty(choice, share_of);
      return found.has_value();
    };
    for (std::size_t with = 0; with < spare; ++with) {
      for (std::size_t out = 0; out < threshold_; ++out) {
        Choice choice = first;
        choice[out] = answered_[threshold_ + with];
        if (try_choice(choice)) return found;
      }
    }
    for (std::size_t with = 0; with + 1 < spare; ++with) {
      for (std::size_t left = 0; left < threshold_; ++left) {
        for (std::size_t right = left + 1; right < threshold_; ++right) {
          Choice choice = first;
          choice[left] = answered_[threshold_ + with];
          choice[right] = answered_[threshold_ + with + 1];
          if (try_choice(choice)) return found;
        }
      }
    }
    return found;
  }

  // Two polynomials of degree t - 1 that both give the right secret agree in t - 2 more places at
  // most. If f of m shares are not on the one that was found, any other explanation has at least
  // m - f - t + 2 liars, who made theirs up together to put the blame on others. Only where that is
  // more than f are the f named.
  void note_faulty(const Choice& right, const ShareOf& share_of) {
    const auto points = points_of(right);
    const auto shares = shares_of(right, share_of);
    Members off;
    for (const MemberIndex member : answered_) {
      if (std::find(right.begin(), right.end(), member) != right.end()) continue;
      const SecretBytes expected = Interpolation{points, point_of(member)}.combine(shares);
      const ShareBytes& got = share_of(member);
      if (!std::equal(got.begin(), got.end(), expected.reveal().begin())) off.insert(member);
    }
    if (2 * off.size() < answered_.size() - threshold_ + 2) {
      faulty_.insert(off.begin(), off.end());
      use_first();
    } else {
      has_unknown_liars_ = true;
    }
  }

  void use_first() {
    std::stable_partition(answered_.begin(), answered_.end(),
                          [&](MemberIndex member) { return !faulty_.contains(member); });
    first_.emplace(points_of(first_choice()), SharePoint{0});
  }

  std::vector<MemberIndex> answered_;  ///< the trusted first
  std::size_t threshold_;
  std::optional<Interpolation> first_;  ///< of the first `threshold` of them, at 0
  Members faulty_;
  bool has_unknown_liars_ = false;
  std::size_t tries_ = 0;
};

ShareKind kind_for(MemberIndex sharer, const Members& survivors) {
  return survivors.contains(sharer) ? ShareKind::self_mask : ShareKind::mask_key;
}

/// Whether a rebuilt secret is the one that its owner showed beforehand.
bool is_as_advertised(const Unmasking& unmasking, MemberIndex owner, const SecretBytes& secret) {
  const KeyAdvert& advert = unmasking.key_book.adverts.at(owner);
  if (kind_for(owner, unmasking.survivors) == ShareKind::self_mask) {
    return self_mask_commitment(unmasking.session, owner, secret) == advert.self_mask;
  }
  return KeyPair::of(secret).public_key() == advert.mask;
}

/// The masks that one opened secret accounts for.
Status add_masks(const Unmasking& unmasking, MemberIndex owner, const SecretBytes& secret,
                 std::vector<Mask>& masks) {
  if (unmasking.survivors.contains(owner)) {
    masks.push_back(self_mask(unmasking.session, secret, MaskSign::subtract));
    return {};
  }
  // The owner's update is not in the sum: what the others put on theirs for it is cancelled by what
  // it would have put on its own.
  const KeyPair keys = KeyPair::of(secret);
  const Hash256 salt = pair_mask_salt(unmasking.session, unmasking.sharers);
  for (const MemberIndex other : unmasking.survivors) {
    if (!unmasking.session.params().are_neighbours(owner, other)) continue;
    HIPPOCRYPT_TRY(Mask mask, pair_mask(unmasking.session, salt, owner, keys, other,
                                        unmasking.key_book.adverts.at(other).mask));
    masks.push_back(std::move(mask));
  }
  return {};
}

}  // namespace

Status check_shares(const Session& session, const Members& sharers, const Members& survivors,
                    const UnmaskShares& shares) {
  for (const MemberIndex sharer : sharers) {
    const auto found = shares.shares.find(sharer);
    if (found == shares.shares.end()) {
      return Error{Errc::mismatch, "no share of " + session.roster()[sharer].name + " was opened"};
    }
    if (found->second.kind != kind_for(sharer, survivors)) {
      return Error{Errc::mismatch, "the wrong secret of " + session.roster()[sharer].name +
                                       " was opened; nobody may ever open both"};
    }
  }
  if (shares.shares.size() != sharers.size()) {
    return Error{Errc::mismatch, "a share of a hospital that is not in the attempt was opened"};
  }
  return {};
}

Result<MasksLeft> masks_left(const Unmasking& unmasking) {
  const std::size_t threshold = unmasking.session.params().threshold();
  if (unmasking.answers.size() < threshold) {
    return Error{Errc::unavailable, std::to_string(unmasking.answers.size()) +
                                        " hospitals helped to unmask; " +
                                        std::to_string(threshold) + " are needed"};
  }
  std::vector<MemberIndex> answered;
  for (const auto& [member, shares] : unmasking.answers) answered.push_back(member);
  ShareSearch search{std::move(answered), threshold};
  MasksLeft left;
  for (const MemberIndex owner : unmasking.sharers) {
    const auto secret = search.find(
        [&](MemberIndex member) -> const ShareBytes& {
          return unmasking.answers.at(member).shares.at(owner).share;
        },
        [&](const SecretBytes& candidate) {
          return is_as_advertised(unmasking, owner, candidate);
        });
    if (!secret) {
      return Error{Errc::tampered, "the masks of " + unmasking.session.roster()[owner].name +
                                       " cannot be rebuilt: it gave wrong shares to others, or too "
                                       "many of them opened wrong ones"};
    }
    HIPPOCRYPT_TRY_VOID(add_masks(unmasking, owner, *secret, left.masks));
  }
  for (const MemberIndex member : search.faulty()) {
    left.faulty.push_back(unmasking.session.roster()[member].name);
  }
  left.has_unknown_liars = search.has_unknown_liars();
  return left;
}

}  // namespace hippocrypt::federation::secagg
