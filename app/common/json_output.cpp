#include "app/common/json_output.hpp"

#include <ostream>

#include "base/notice_stream.hpp"

namespace hippocrypt::app {
namespace {

constexpr int indent = 2;

}  // namespace

void print_json(std::ostream& out, const nlohmann::ordered_json& value) {
  out << value.dump(indent, ' ', false, nlohmann::ordered_json::error_handler_t::replace) << '\n';
}

nlohmann::ordered_json notices_json(const std::vector<Notice>& notices) {
  auto list = nlohmann::ordered_json::array();
  for (const Notice& notice : notices) {
    list.push_back({{"code", notice.code}, {"level", level_of(notice)}, {"text", notice.text}});
  }
  return list;
}

}  // namespace hippocrypt::app
