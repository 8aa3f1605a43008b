#include "task/notes/partition.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "base/plain_name.hpp"
#include "base/shuffle.hpp"
#include "base/trim.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

std::vector<Hand> patients_by_label(std::span<const DealtPatient> patients) {
  std::map<std::string_view, Hand> labels;
  for (std::size_t i = 0; i < patients.size(); ++i) {
    Hand& own = labels[patients[i].label];
    (patients[i].is_heldout ? own.heldout : own.train).push_back(i);
  }
  return {std::from_range, labels | std::views::values | std::views::as_rvalue};
}

std::size_t training_patients(const Hand& hand) { return hand.train.size(); }

std::vector<Hand> in_file_order(std::vector<Hand> hands) {
  for (Hand& hand : hands) {
    std::ranges::sort(hand.train);
    std::ranges::sort(hand.heldout);
  }
  return hands;
}

/// A random offset rounds the shares, so that no hospital is favoured.
void divide_by_shares(std::vector<std::size_t> patients, const std::vector<double>& shares,
                      std::vector<std::size_t> Hand::*split, std::vector<Hand>& hands,
                      SeededSequence& random) {
  shuffle_with_seed(patients, random);
  const double offset = random.uniform();
  std::size_t hospital = 0;
  double end = shares.front();
  for (std::size_t i = 0; i < patients.size(); ++i) {
    const double place = (static_cast<double>(i) + offset) / static_cast<double>(patients.size());
    while (place >= end && hospital + 1 < hands.size()) end += shares[++hospital];
    (hands[hospital].*split).push_back(patients[i]);
  }
}

}  // namespace

const std::string& LabelSpellings::first_spelling(std::string_view label) {
  const std::string plain = plain_id(canonical_id(unicode_folded(label), true));
  return by_plain_spelling_.try_emplace(plain, without_outer_spaces(label)).first->second;
}

Result<std::vector<Hand>> partition_by_labels(std::span<const DealtPatient> patients,
                                              std::size_t hospitals) {
  std::vector<Hand> labels = patients_by_label(patients);
  std::ranges::stable_sort(labels, std::greater{}, training_patients);
  const auto usable = static_cast<std::size_t>(std::ranges::count_if(labels, training_patients));
  if (usable < hospitals) {
    return Error{Errc::out_of_range,
                 fmt::format("the column gives only {} of the {} hospitals a value of their own; "
                             "lower their number, or choose another column",
                             usable, hospitals)};
  }
  std::vector<Hand> hands(hospitals);
  for (const Hand& label : labels) {
    Hand& smallest = *std::ranges::min_element(hands, {}, training_patients);
    smallest.train.append_range(label.train);
    smallest.heldout.append_range(label.heldout);
  }
  return in_file_order(std::move(hands));
}

Result<std::vector<Hand>> partition_by_dirichlet(std::span<const DealtPatient> patients,
                                                 std::size_t hospitals, double concentration,
                                                 std::uint64_t seed) {
  constexpr std::size_t most_draws = 100;
  const std::vector<Hand> labels = patients_by_label(patients);
  std::size_t all = 0;
  for (const Hand& label : labels) all += label.train.size();
  const std::size_t least = std::clamp<std::size_t>(all / hospitals / 4, 1, 10);
  SeededSequence random{seed, "Dirichlet partition"};
  for (std::size_t draw = 0; draw < most_draws; ++draw) {
    std::vector<Hand> hands(hospitals);
    for (const Hand& label : labels) {
      const auto shares = draw_dirichlet(std::vector<double>(hospitals, concentration), random);
      divide_by_shares(label.train, shares, &Hand::train, hands, random);
      divide_by_shares(label.heldout, shares, &Hand::heldout, hands, random);
    }
    if (std::ranges::min_element(hands, {}, training_patients)->train.size() >= least)
      return in_file_order(std::move(hands));
  }
  return Error{Errc::out_of_range,
               fmt::format("none of {} Dirichlet draws gives each of the {} hospitals {} of the {} "
                           "training patients; raise the concentration, or take fewer hospitals",
                           most_draws, hospitals, least, all)};
}

}  // namespace hippocrypt::notes
