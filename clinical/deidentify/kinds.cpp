#include "clinical/deidentify/kinds.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::pair<Category, std::string_view> scheme_kinds[] = {
    {Category::name,
     " per person patient doctor staff hcw firstname lastname givenname surname patientname "
     "doctorname nombresujetoasistencia nombrepersonalsanitario "},
    {Category::location,
     " loc gpe fac org organization organisation patorg hosp hospital department room address "
     "street city state country zip zipcode postcode locationother calle territorio pais "
     "centrosalud institucion "},
    {Category::date, " dob dateofbirth datetime fechas "},
    {Category::age, " edadsujetoasistencia "},
    {Category::phone, " telephone phonenumber numerotelefono "},
    {Category::fax, " numerofax "},
    {Category::email, " emailaddress correoelectronico "},
    {Category::mrn, " medicalrecord idsujetoasistencia "},
    {Category::health_plan, " idaseguramiento numerobenefplansalud "},
    {Category::account, " idcontactoasistencial "},
    {Category::license, " idtitulacionpersonalsanitario "},
    {Category::vehicle, " identifvehiculosnrserieplacas "},
    {Category::device, " identifdispositivosnrserie "},
    {Category::url, " urlweb "},
    {Category::ip, " ipaddr ipaddress direcprotinternet "},
    {Category::biometric, " bioid identifbiometricos "},
    {Category::other,
     " id idnum username contact profession phi otherphi misc profesion sexosujetoasistencia "
     "familiaressujetoasistencia otrossujetoasistencia idempleopersonalsanitario "
     "otronumeroidentif "}};

std::string kind_key(std::string_view kind) {
  std::string key = lower(kind);
  std::erase_if(key, [](char c) { return !is_alnum(c); });
  return key;
}

std::optional<Category> scheme_category(std::string_view kind) {
  const std::string key = kind_key(kind), listed = fmt::format(" {} ", key);
  for (const CategoryRow& row : category_table()) {
    if (kind_key(row.name) == key) return row.category;
  }
  for (const auto& [category, kinds] : scheme_kinds) {
    if (kinds.find(listed) != std::string_view::npos) return category;
  }
  return {};
}

Error unknown_category(const std::string& choice) {
  std::array<std::string_view, category_count> names;
  std::ranges::transform(category_table(), names.begin(), &CategoryRow::name);
  return {Errc::invalid_config,
          fmt::format("--category {}: write KIND=keep, or KIND=CATEGORY with one of {}",
                      shown(choice), fmt::join(names, ", "))};
}

}  // namespace

Result<KindCategories> KindCategories::parse(std::span<const std::string> choices) {
  KindCategories parsed;
  for (const std::string& choice : choices) {
    const std::size_t sign = choice.rfind('=');
    if (sign == std::string::npos) return unknown_category(choice);
    const std::string kind = choice.substr(0, sign), name = lower(choice.substr(sign + 1));
    const std::optional<Category> chosen = category_of(name);
    if (!chosen && name != "keep") return unknown_category(choice);
    parsed.choices_[kind_key(kind)] = {kind, chosen};
  }
  return parsed;
}

std::optional<Category> KindCategories::category(std::string_view kind) const {
  const auto choice = choices_.find(kind_key(kind));
  if (choice != choices_.end()) return choice->second.category;
  return scheme_category(kind).value_or(Category::other);
}

bool KindCategories::is_known(std::string_view kind) const {
  return choices_.contains(kind_key(kind)) || scheme_category(kind).has_value();
}

Status KindCategories::check_choices(const std::set<std::string>& kinds) const {
  for (const auto& [key, choice] : choices_) {
    if (std::ranges::count(kinds, key, kind_key) > 0) continue;
    return Error{
        Errc::invalid_config,
        fmt::format("--category: there is no kind '{}'; choose among {}", shown(choice.kind),
                    shown(fmt::format("{}", fmt::join(kinds, ", ")), 1000))};
  }
  return {};
}

}  // namespace hippocrypt::privacy
