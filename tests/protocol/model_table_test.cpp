#include "federation/protocol/server/model_table.hpp"

#include <gtest/gtest.h>

#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace model_table_test {

const SmallModel& odd() {
  static const SmallModel made = test::make_small_model("rlwe1024", test::odd_literal());
  return made;
}

/// The shape of world(), and other weights.
const SmallModel& twin() {
  static const SmallModel made = with_weights(world(), test::random_weights(world().config, 8));
  return made;
}

ModelTable::Entry entry_of(const SmallModel& model) {
  return {model.fingerprint, model.config.fingerprint(), model.service};
}

std::shared_ptr<const ModelTable> both() {
  return ModelTable::create({entry_of(world()), entry_of(odd())}).value();
}

/// Each request of the batch must get one reply.
std::vector<SharedBytes> answers(const ModelTable& table, const std::vector<ByteView>& requests) {
  std::vector<SharedBytes> replies(requests.size());
  table.answer_all(requests, [&](std::size_t index, SharedBytes reply) {
    EXPECT_FALSE(replies[index]);
    replies[index] = std::move(reply);
  });
  return replies;
}

TEST(ModelTableTest, EveryModelHasItsSetupAndItsProducts) {
  InProcessTransport transport{both()};
  for (const SmallModel* model : {&world(), &odd()}) {
    const auto setup = ServerSetup::fetch(transport, model->params, model->config).value();
    EXPECT_EQ(setup->model_fingerprint(), model->fingerprint);
    InProcessTransport alone{model->service};
    const Matrix x = random_matrix(model->config->hidden, 8, 1);
    std::vector<Matrix> products;
    for (ProductTransport* way : std::initializer_list<ProductTransport*>{&transport, &alone}) {
      SeededRandom random{9};
      EncryptedOracle oracle{setup, *way, random, {8, 8}};
      products.push_back(oracle.forward({0, LinearGroup::qkv}, x).value());
    }
    EXPECT_TRUE(same_values(products[0], products[1]));
  }
}

TEST(ModelTableTest, RepliesOfOneBatchGoToTheirOwnRequests) {
  const auto setup_for = [](const SmallModel& model) {
    return encode(SetupRequest{model.params.fingerprint(), model.config.fingerprint()});
  };
  const Bytes first = setup_for(odd()), second = setup_for(world()), garbage(5);
  const auto replies = answers(*both(), {first, garbage, second, first});
  EXPECT_TRUE(same_bytes(*replies[0], *odd().service->setup().frame().value()));
  EXPECT_EQ(open_frame(*replies[1])->type, MessageType::error_reply);
  EXPECT_TRUE(same_bytes(*replies[2], *world().service->setup().frame().value()));
  EXPECT_TRUE(same_bytes(*replies[3], *odd().service->setup().frame().value()));
}

TEST(ModelTableTest, OfTwoModelsOfOneShapeTheWeightsSayWhich) {
  InProcessTransport transport{
      ModelTable::create({entry_of(world()), entry_of(odd()), entry_of(twin())}).value()};
  for (const SmallModel* model : {&world(), &twin(), &odd()}) {
    const auto setup =
        ServerSetup::fetch(transport, model->params, model->config, {}, model->fingerprint).value();
    EXPECT_EQ(setup->model_fingerprint(), model->fingerprint);
    EXPECT_EQ(setup->fetch_again(transport).value()->model_fingerprint(), model->fingerprint);
  }
  const auto by_shape = ServerSetup::fetch(transport, odd().params, odd().config).value();
  EXPECT_EQ(by_shape->model_fingerprint(), odd().fingerprint) << "it is the only one";
  for (const Hash256& weights : {Hash256{}, odd().fingerprint}) {
    const auto unclear = ServerSetup::fetch(transport, world().params, world().config, {}, weights);
    ASSERT_EQ(errc_of(unclear), Errc::mismatch);
    EXPECT_NE(unclear.error().detail.find("several models of that shape"), std::string::npos);
  }
}

TEST(ModelTableTest, AnUnclearRequestOfABatchLeavesTheOthersTheirReplies) {
  const auto table = ModelTable::create({entry_of(world()), entry_of(twin())}).value();
  const auto setup_for = [](const Hash256& weights) {
    return encode(
        SetupRequest{world().params.fingerprint(), world().config.fingerprint(), weights});
  };
  const Bytes unclear = setup_for({}), second = setup_for(twin().fingerprint);
  const auto replies = answers(*table, {unclear, second, unclear});
  EXPECT_EQ(open_frame(*replies[0])->type, MessageType::error_reply);
  EXPECT_TRUE(same_bytes(*replies[1], *twin().service->setup().frame().value()));
  EXPECT_EQ(open_frame(*replies[2])->type, MessageType::error_reply);
}

TEST(ModelTableTest, RequestsForNoModelOfItsAreRefused) {
  const auto table = both();
  const auto refusal = [&](ByteView request) { return refusal_of(*table, request).code; };
  EXPECT_EQ(refusal(encode(SetupRequest{world().params.fingerprint(), {}})), Errc::mismatch);
  ProductRequest request{{world().params.fingerprint(), {}, test::sample_nonce(), 1, 0}, 48, 3};
  EXPECT_EQ(refusal(with_zero_body(request)), Errc::mismatch);
  EXPECT_EQ(refusal(as_bytes("nonsense")), Errc::malformed);
  EXPECT_EQ(refusal(encode(ErrorReply{1, "x"})), Errc::malformed);
}

TEST(ModelTableTest, TablesThatCannotBeAreRefused) {
  EXPECT_EQ(ModelTable::create({}).error().code, Errc::not_found);
  const auto twice = ModelTable::create({entry_of(odd()), entry_of(world()), entry_of(odd())});
  ASSERT_EQ(errc_of(twice), Errc::mismatch);
  EXPECT_EQ(twice.error().detail.rfind("models 1 and 3 have the same weights", 0), 0U);
}

}  // namespace model_table_test
}  // namespace hippocrypt::protocol
