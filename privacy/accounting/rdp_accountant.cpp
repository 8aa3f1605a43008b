#include "privacy/accounting/rdp_accountant.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <mutex>

#include "hippocrypt/check.hpp"
#include "privacy/accounting/infinity.hpp"
#include "privacy/accounting/rdp_divergence.hpp"

namespace hippocrypt::privacy {
namespace {

/// 1.1, 1.2 ... 10.9, with the roundings of Opacus (1 + x / 10), the integers from `first_integer`
/// to 63, and `others`; ascending.
std::vector<double> order_grid(int first_integer, std::vector<double> others) {
  std::vector<double> orders = std::move(others);
  for (int x = 1; x < 100; ++x) orders.push_back(1.0 + x / 10.0);
  for (int order = first_integer; order <= 63; ++order) orders.push_back(order);
  std::sort(orders.begin(), orders.end());
  return orders;
}

EpsilonAtOrder best_epsilon(std::span<const double> rho_at_order, std::span<const double> orders,
                            double delta) {
  HIPPOCRYPT_CHECK(delta > 0.0 && delta < 1.0, "delta must lie inside (0, 1)");
  // Nothing was released: the conversion, which knows only a bound on rho, would still say more
  // than 0.
  if (std::all_of(rho_at_order.begin(), rho_at_order.end(), [](double r) { return r == 0.0; })) {
    return {0.0, orders.front(), false};
  }
  std::size_t best = 0;
  double least = infinity;
  for (std::size_t i = 0; i < orders.size(); ++i) {
    const double epsilon = epsilon_at_order(rho_at_order[i], orders[i], delta);
    if (epsilon < least) {
      least = epsilon;
      best = i;
    }
  }
  const bool at_edge = best == 0 || best + 1 == orders.size();
  return {std::max(least, 0.0), orders[best], at_edge};
}

std::vector<double> rho_curve(const SampledGaussian& event, std::span<const double> orders) {
  std::vector<double> curve;
  curve.reserve(orders.size());
  for (const double order : orders) {
    curve.push_back(rho(event.step(), order));
  }
  return curve;
}

/// A curve takes up to a tenth of a second, and all hospitals of a simulation ask for the same.
std::vector<double> cached_rho_curve(const SampledGaussian& event, std::span<const double> orders) {
  if (!std::ranges::equal(orders, shown_orders())) return rho_curve(event, orders);
  constexpr std::size_t most_curves = 256;
  static std::mutex mutex;
  static std::map<SampledStep, std::vector<double>> known;
  const std::lock_guard lock{mutex};
  if (known.size() == most_curves) known.clear();
  std::vector<double>& curve = known[event.step()];
  if (curve.empty()) curve = rho_curve(event, orders);
  return curve;
}

/// total += steps * rho, where zero steps of an infinite rho are zero.
void accumulate_rdp(std::vector<double>& total, std::span<const double> rho_at_order,
                    double steps) {
  if (steps == 0.0) return;
  for (std::size_t i = 0; i < total.size(); ++i) total[i] += steps * rho_at_order[i];
}

}  // namespace

double epsilon_at_order(double composed_rho, double order, double delta) {
  return composed_rho + std::log1p(-1.0 / order) -
         (std::log(delta) + std::log(order)) / (order - 1.0);
}

const std::vector<double>& shown_orders() {
  static const std::vector<double> orders = order_grid(12, {});
  return orders;
}

const std::vector<double>& default_orders() {
  static const std::vector<double> orders = [] {
    std::vector<double> others{64, 80, 96, 128, 160, 192, 256, 512, 1024};
    for (int x = 1; x < 10; ++x) others.push_back(1.0 + x / 100.0);
    return order_grid(11, std::move(others));
  }();
  return orders;
}

double rdp_epsilon_of_either(std::span<const EitherEvents> choices, double delta) {
  const std::vector<double>& orders = shown_orders();
  const auto curve_of = [&orders](const std::vector<SampledGaussian>& events) {
    std::vector<double> curve(orders.size());
    for (const SampledGaussian& event : events)
      accumulate_rdp(curve, rho_curve(event, orders), static_cast<double>(event.steps));
    return curve;
  };
  std::vector<double> total(orders.size());
  for (const EitherEvents& choice : choices) {
    const std::vector<double> one = curve_of(choice.first), other = curve_of(choice.second);
    for (std::size_t i = 0; i < total.size(); ++i) total[i] += std::max(one[i], other[i]);
  }
  return best_epsilon(total, orders, delta).epsilon;
}

RdpAccountant::RdpAccountant(std::span<const double> orders)
    : orders_(orders.begin(), orders.end()) {
  HIPPOCRYPT_CHECK(!orders_.empty());
  HIPPOCRYPT_CHECK(orders_.front() > 1.0, "Renyi orders are above 1");
  HIPPOCRYPT_CHECK(std::is_sorted(orders_.begin(), orders_.end()));
}

RdpAccountant::Mechanism& RdpAccountant::mechanism(const SampledGaussian& event) {
  Mechanism& entry = mechanisms_[event.step()];
  if (entry.rho_at_order.empty()) entry.rho_at_order = cached_rho_curve(event, orders_);
  return entry;
}

void RdpAccountant::add(const SampledGaussian& event) {
  Mechanism& entry = mechanism(event);
  HIPPOCRYPT_CHECK(event.steps <= std::numeric_limits<std::uint64_t>::max() - entry.steps);
  entry.steps += event.steps;
}

std::vector<double> RdpAccountant::composed() const {
  std::vector<double> total(orders_.size(), 0.0);
  for (const auto& [key, entry] : mechanisms_) {
    accumulate_rdp(total, entry.rho_at_order, static_cast<double>(entry.steps));
  }
  return total;
}

EpsilonAtOrder RdpAccountant::epsilon(double delta) const {
  return best_epsilon(composed(), orders_, delta);
}

EpsilonAtOrder RdpAccountant::epsilon_with(const SampledGaussian& event, std::uint64_t count,
                                           double delta) {
  Mechanism& entry = mechanism(event);
  // The steps are joined as integers, so that what is promised here is to the last bit what
  // epsilon() says afterwards.
  std::uint64_t added = 0;
  HIPPOCRYPT_CHECK(!__builtin_mul_overflow(event.steps, count, &added));
  HIPPOCRYPT_CHECK(added <= std::numeric_limits<std::uint64_t>::max() - entry.steps);
  entry.steps += added;
  const EpsilonAtOrder result = epsilon(delta);
  entry.steps -= added;
  return result;
}

std::uint64_t RdpAccountant::rounds_that_fit(const SampledGaussian& round, double delta,
                                             double budget) {
  return most_rounds(
      [&](std::uint64_t count) { return epsilon_with(round, count, delta).epsilon <= budget; });
}

std::uint64_t most_rounds(const std::function<bool(std::uint64_t)>& fits) {
  if (!fits(1)) return 0;
  std::uint64_t fitting = 1;
  std::uint64_t failing = 2;
  while (failing < max_counted_rounds && fits(failing)) {
    fitting = failing;
    failing *= 2;
  }
  if (failing >= max_counted_rounds) {
    if (fits(max_counted_rounds)) return max_counted_rounds;
    failing = max_counted_rounds;
  }
  while (failing - fitting > 1) {
    const std::uint64_t middle = fitting + (failing - fitting) / 2;
    (fits(middle) ? fitting : failing) = middle;
  }
  return fitting;
}

std::uint64_t RdpAccountant::steps() const {
  std::uint64_t total = 0;
  for (const auto& [key, entry] : mechanisms_) total += entry.steps;
  return total;
}

EpsilonAtOrder rdp_epsilon_classic(std::span<const SampledGaussian> events, double delta,
                                   std::span<const double> orders) {
  HIPPOCRYPT_CHECK(delta > 0.0 && delta < 1.0, "delta must lie inside (0, 1)");
  EpsilonAtOrder best{infinity, orders.front(), true};
  std::vector<double> total(orders.size(), 0.0);
  for (const SampledGaussian& event : events) {
    accumulate_rdp(total, rho_curve(event, orders), static_cast<double>(event.steps));
  }
  for (std::size_t i = 0; i < orders.size(); ++i) {
    const double epsilon = total[i] - std::log(delta) / (orders[i] - 1.0);
    if (epsilon < best.epsilon) best = {epsilon, orders[i], i == 0 || i + 1 == orders.size()};
  }
  return best;
}

EpsilonAtOrder rdp_epsilon_refined(std::span<const SampledGaussian> events, double delta) {
  const std::vector<double>& grid = default_orders();
  const EpsilonAtOrder coarse = rdp_epsilon(events, delta, grid);
  const bool is_flat = coarse.epsilon == 0.0 || std::isinf(coarse.epsilon);
  if (is_flat) return coarse;
  const auto at = std::lower_bound(grid.begin(), grid.end(), coarse.order);
  double low = at == grid.begin() ? 1.0 + 0.5 * (*at - 1.0) : *(at - 1);
  double high = at + 1 == grid.end() ? 2.0 * *at : *(at + 1);
  EpsilonAtOrder best = coarse;
  const auto try_order = [&](double order) {
    const double one[] = {order};
    const double epsilon = rdp_epsilon(events, delta, one).epsilon;
    if (epsilon < best.epsilon) best = {epsilon, order, coarse.at_grid_edge};
    return epsilon;
  };
  constexpr double golden = 0.6180339887498949;
  double left = high - golden * (high - low);
  double right = low + golden * (high - low);
  double at_left = try_order(left);
  double at_right = try_order(right);
  while (high - low > 1e-3) {
    if (at_left <= at_right) {
      high = right;
      right = left;
      at_right = at_left;
      left = high - golden * (high - low);
      at_left = try_order(left);
    } else {
      low = left;
      left = right;
      at_left = at_right;
      right = low + golden * (high - low);
      at_right = try_order(right);
    }
  }
  return best;
}

EpsilonAtOrder rdp_epsilon(std::span<const SampledGaussian> events, double delta,
                           std::span<const double> orders) {
  RdpAccountant accountant{orders};
  for (const SampledGaussian& event : events) accountant.add(event);
  return accountant.epsilon(delta);
}

}  // namespace hippocrypt::privacy
