// LoRA gradients of the shipped model on a hospital's notes: encrypted against plain int8 and fp32.

#include <gtest/gtest.h>

#include "model/linear/plain_oracle.hpp"
#include "model/lora/unit_gradient.hpp"
#include "tests/integration/agreement.hpp"
#include "tests/integration/shipped_model.hpp"

namespace hippocrypt {
namespace gradient_agreement_test {

using test_support::agreement_of;
using test_support::busy_adapter;
using test_support::data_folder;
using test_support::first_patients;

std::vector<float> gradient(const model::Model& model, model::LinearOracle& oracle,
                            const model::LoraAdapter& adapter, const model::Batch& batch) {
  const model::Transformer transformer{model.config, model.client, oracle};
  const auto step = transformer.forward_backward(batch, adapter, model::Trainable::both).value();
  std::vector<float> flat(
      model::trainable_count(model.config, adapter.config(), model::Trainable::both));
  model::unit_gradient<float>(step.tape, batch.sequences, flat);
  return flat;
}

TEST(GradientAgreementTest, EncryptedGradientsAgreeWithPlainOnes) {
  const auto model = model::load_model_folder(data_folder / "model").value();
  const auto batch = first_patients(model.config);
  const auto adapter = busy_adapter(model.config);
  model::PlainFp32Oracle fp32{model.base, 2};
  auto int8 = model::PlainInt8Oracle::create(model.base, 2).value();
  for (const char* set : {"rlwe2048", "rlwe1024"}) {
    test_support::BlindProducts encrypted{model, crypto::Params::named(set).value()};
    const auto own = gradient(model, encrypted.oracle(), adapter, batch);
    const double to_int8 = agreement_of(own, gradient(model, int8, adapter, batch)).cosine();
    const double to_fp32 = agreement_of(own, gradient(model, fp32, adapter, batch)).cosine();
    std::printf("%s: cosine to plain-int8 %.7f, to plain-fp32 %.7f\n", set, to_int8, to_fp32);
    EXPECT_GE(to_int8, 0.9999) << set;
    EXPECT_GE(to_fp32, 0.998) << set;
  }
}

}  // namespace gradient_agreement_test
}  // namespace hippocrypt
