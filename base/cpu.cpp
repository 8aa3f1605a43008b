#include "base/cpu.hpp"

#include <cstdlib>
#include <fstream>

#if defined(__x86_64__)
#include <cpuid.h>
#include <sys/syscall.h>
#include <unistd.h>
#else
#include <asm/hwcap.h>
#include <sys/auxv.h>
#endif

namespace hippocrypt {
namespace {

#if defined(__x86_64__)
/// CPUID leaf 7.
struct Features {
  unsigned eax = 0, ebx = 0, ecx = 0, edx = 0;
};

Features leaf_7(unsigned subleaf) {
  Features first;
  if (__get_cpuid_count(7, 0, &first.eax, &first.ebx, &first.ecx, &first.edx) == 0) return {};
  if (subleaf == 0) return first;
  Features features;
  if (subleaf > first.eax) return {};
  __get_cpuid_count(7, subleaf, &features.eax, &features.ebx, &features.ecx, &features.edx);
  return features;
}

bool is_set(unsigned word, unsigned bit) { return (word >> bit & 1) != 0; }

/// Whether the operating system saves the tile registers and lets this process use them.
bool has_tile_state() {
  constexpr unsigned tile_config = 17, tile_data = 18, os_saves_state = 27;
  unsigned eax = 0, ebx = 0, ecx = 0, edx = 0;
  if (__get_cpuid(1, &eax, &ebx, &ecx, &edx) == 0 || !is_set(ecx, os_saves_state)) return false;
  asm("xgetbv" : "=a"(eax), "=d"(edx) : "c"(0));
  if (!is_set(eax, tile_config) || !is_set(eax, tile_data)) return false;
#if defined(__linux__)
  constexpr long request_permission = 0x1023;  // ARCH_REQ_XCOMP_PERM
  return syscall(SYS_arch_prctl, request_permission, long{tile_data}) == 0;
#else
  return false;
#endif
}

const char* missing_for_amx() {
  const Features features = leaf_7(0);
  if (!is_set(features.edx, 24)) return "AMX-TILE";
  if (!is_set(features.edx, 25)) return "AMX-INT8";
  static const bool has_state = has_tile_state();
  return has_state ? nullptr : "AMX state from the operating system";
}

const char* missing_beyond_level(IntegerFeature feature) {
  if (feature == IntegerFeature::amx) return missing_for_amx();
  if (feature == IntegerFeature::avx_vnni) return is_set(leaf_7(1).eax, 4) ? nullptr : "AVX-VNNI";
  return is_set(leaf_7(0).ecx, 11) ? nullptr : "AVX512_VNNI";
}

constexpr const char* unnamed_processor = "unknown";
#else
const char* missing_beyond_level(IntegerFeature feature) {
  if ((getauxval(AT_HWCAP) & HWCAP_ASIMDDP) == 0) return "NEON dot product";
  if (feature == IntegerFeature::neon_dot) return nullptr;
  return (getauxval(AT_HWCAP2) & HWCAP2_I8MM) != 0 ? nullptr : "NEON i8mm";
}

constexpr const char* unnamed_processor = "64-bit ARM";  // Linux gives these no model name.
#endif

SimdLevel level_below(IntegerFeature feature) {
  switch (feature) {
    case IntegerFeature::avx_vnni:
      return SimdLevel::avx2;
    case IntegerFeature::avx512_vnni:
    case IntegerFeature::amx:
      return SimdLevel::avx512;
    case IntegerFeature::neon_dot:
    case IntegerFeature::neon_i8mm:
      return SimdLevel::neon;
  }
  return SimdLevel::portable;
}

constexpr SimdLevel all_simd_levels[] = {SimdLevel::avx512, SimdLevel::avx2, SimdLevel::neon,
                                         SimdLevel::portable};
constexpr const char* variable = "HIPPOCRYPT_KERNEL";

}  // namespace

SimdLevel machine_simd_level() {
#if defined(__x86_64__)
  __builtin_cpu_init();
  if (__builtin_cpu_supports("avx512f") && __builtin_cpu_supports("avx512dq") &&
      __builtin_cpu_supports("avx512bw") && __builtin_cpu_supports("avx512vl")) {
    return SimdLevel::avx512;
  }
  if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma")) return SimdLevel::avx2;
  return SimdLevel::portable;
#else
  return SimdLevel::neon;
#endif
}

std::vector<SimdLevel> machine_simd_levels() {
  std::vector<SimdLevel> levels;
  for (const SimdLevel level : all_simd_levels) {
    if (missing_feature(level) == nullptr) levels.push_back(level);
  }
  return levels;
}

const char* missing_feature(SimdLevel level) {
  if (level == SimdLevel::neon && machine_simd_level() != level) return "NEON";
  if (machine_simd_level() >= level) return nullptr;
  return level == SimdLevel::avx512 ? "AVX-512 (F, DQ, BW, VL)" : "AVX2 with FMA";
}

const char* missing_feature(IntegerFeature feature) {
  const char* const missing = missing_feature(level_below(feature));
  return missing != nullptr ? missing : missing_beyond_level(feature);
}

Result<KernelSetting> parse_kernel_setting(std::string_view asked) {
  if (asked.empty()) return KernelSetting{machine_simd_level(), {}};
  const auto checked = [&](SimdLevel level, const char* missing) -> Result<KernelSetting> {
    if (missing == nullptr) return KernelSetting{level, std::string{asked}};
    return Error{Errc::unsupported, std::string{variable} + " asks for " + std::string{asked} +
                                        ", but this machine has no " + missing +
                                        ": unset the variable or name another kernel"};
  };
  for (const SimdLevel level : all_simd_levels) {
    if (asked == to_string(level)) return checked(level, missing_feature(level));
  }
  for (const IntegerFeature feature :
       {IntegerFeature::avx_vnni, IntegerFeature::avx512_vnni, IntegerFeature::amx,
        IntegerFeature::neon_dot, IntegerFeature::neon_i8mm}) {
    if (asked == to_string(feature)) return checked(level_below(feature), missing_feature(feature));
  }
  return Error{Errc::invalid_config, std::string{variable} +
                                         " must be portable, avx2, avx512, avx_vnni, avx512_vnni, "
                                         "amx, neon, neon_dot or neon_i8mm, not '" +
                                         std::string{asked} + "'"};
}

const KernelSetting& kernel_setting() {
  static const KernelSetting setting = [] {
    const char* const asked = std::getenv(variable);
    auto parsed = parse_kernel_setting(asked == nullptr ? "" : asked);
    if (!parsed) check_failed(__FILE__, __LINE__, variable, parsed.error().detail);
    return std::move(parsed).value();
  }();
  return setting;
}

SimdLevel simd_level() { return kernel_setting().level; }

const char* to_string(SimdLevel level) {
  switch (level) {
    case SimdLevel::portable:
      return "portable";
    case SimdLevel::neon:
      return "neon";
    case SimdLevel::avx2:
      return "avx2";
    case SimdLevel::avx512:
      return "avx512";
  }
  return "unknown";
}

const char* to_string(IntegerFeature feature) {
  switch (feature) {
    case IntegerFeature::avx_vnni:
      return "avx_vnni";
    case IntegerFeature::avx512_vnni:
      return "avx512_vnni";
    case IntegerFeature::amx:
      return "amx";
    case IntegerFeature::neon_dot:
      return "neon_dot";
    case IntegerFeature::neon_i8mm:
      return "neon_i8mm";
  }
  return "unknown";
}

std::string cpu_name() {
  std::ifstream info{"/proc/cpuinfo"};
  for (std::string line; std::getline(info, line);) {
    if (line.rfind("model name", 0) == 0) return line.substr(line.find(':') + 2);
  }
  return unnamed_processor;
}

}  // namespace hippocrypt
