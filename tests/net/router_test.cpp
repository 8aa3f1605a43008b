#include "base/net/http/router.hpp"

#include <gtest/gtest.h>

namespace hippocrypt::net {
namespace router_test {

/// An exchange without a connection.
class Asked final : public HttpExchange {
 public:
  Asked(std::string method, std::string target)
      : method_{std::move(method)}, target_{std::move(target)} {}
  std::string_view method() const override { return method_; }
  std::string_view target() const override { return target_; }
  std::string_view header(std::string_view) const override { return {}; }
  bool has_body() const override { return false; }
  Status read_body(std::uint64_t, const std::function<Status(std::string_view)>&) override {
    return {};
  }
  void answer(const HttpAnswer& answer) override { answered = answer; }
  void begin(const HttpAnswer&) override {}
  bool send(std::string_view) override { return true; }
  bool is_open() const override { return true; }

  HttpAnswer answered;

 private:
  std::string method_, target_;
};

HttpAnswer ask(const std::string& method, const std::string& target) {
  HttpRouter router;
  const auto echo = [](const char* what) {
    return [what](HttpCall& call) {
      std::string text = what;
      for (const auto& name : call.names) text += '|' + name;
      for (const auto& [name, value] : call.query)
        text.append("|").append(name).append("=").append(value);
      call.exchange.answer({200, "text/plain", text});
    };
  };
  router.add("GET", "/", echo("home"));
  router.add("GET", "/api/runs/*", echo("run"));
  router.add("POST", "/api/runs/*/stop", echo("stop"));
  Asked asked{method, target};
  router.handle(asked);
  return asked.answered;
}

TEST(HttpRouterTest, FindsHandlersByMethodAndPath) {
  EXPECT_EQ(ask("GET", "/").body, "home");
  EXPECT_EQ(ask("HEAD", "/").body, "home");
  EXPECT_EQ(ask("GET", "/api/runs/heart").body, "run|heart");
  EXPECT_EQ(ask("POST", "/api/runs/heart/stop").body, "stop|heart");
  EXPECT_EQ(ask("GET", "/api/runs/heart/stop").status, 405);
  EXPECT_EQ(ask("GET", "/api/runs").status, 404);
  EXPECT_EQ(ask("GET", "/api/runs/a/b/c").status, 404);
}

TEST(HttpRouterTest, TakesPercentSignsOut) {
  EXPECT_EQ(ask("GET", "/api/runs/sankt%20anna?x=a%26b&y=1+2&x=last").body,
            "run|sankt anna|x=last|y=1 2");
  // What looks like another folder is none of the patterns' paths.
  EXPECT_EQ(ask("GET", "/api/runs/..%2Fsecret").status, 404);
  EXPECT_EQ(ask("GET", "/api/runs/%zz").status, 400);
  EXPECT_EQ(ask("GET", "/api/runs/%2").status, 400);
  EXPECT_EQ(ask("GET", "/api/runs/a%00b").status, 400);
}

}  // namespace router_test
}  // namespace hippocrypt::net
