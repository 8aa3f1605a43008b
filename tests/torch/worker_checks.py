"""Checks the worker's parts on tiny models, in one process. commands_test.py runs it with PyTorch."""

import itertools
import os
import random
import tempfile
import unittest
from types import SimpleNamespace
from unittest.mock import Mock, patch

import torch
import transformers
from hippocrypt.torch_worker import backward, decoding, devices, kernels, kv_pool, loading, reasons, shared_pass
from hippocrypt.torch_worker.adapted_model import AdaptedModel

CPU = torch.device("cpu")
SHAPE = {"vocab_size": 64, "hidden_size": 64, "intermediate_size": 64, "num_hidden_layers": 2, "num_attention_heads": 4,
         "num_key_value_heads": 2, "head_dim": 16, "pad_token_id": 0, "bos_token_id": 0, "eos_token_id": 1,
         "initializer_range": 0.1}
BATCHED = {
    "llama": {}, "gpt2": {}, "gemma2": {"sliding_window": 5},
    "qwen3_moe": {"num_experts": 4, "num_experts_per_tok": 2, "moe_intermediate_size": 64},
    "gpt_oss": {"num_local_experts": 4, "sliding_window": 5},
    "phi3": {"original_max_position_embeddings": 20,
             "rope_parameters": {"rope_type": "longrope", "short_factor": [1.0] * 8, "long_factor": [4.0] * 8}},
}
SERIAL = {"bloom": {}, "lfm2": {"layer_types": ["conv", "full_attention"]}}
NOTE = {"tokens": list(range(2, 42)), "weights": [1 / 39] * 39 + [0]}


def tiny(family: str = "llama", **options: object) -> torch.nn.Module:
    torch.manual_seed(1)
    config = transformers.AutoConfig.for_model(family, **SHAPE | (BATCHED | SERIAL)[family] | options)
    return transformers.AutoModelForCausalLM.from_config(config).eval().requires_grad_(False)


def adapted(base: torch.nn.Module) -> AdaptedModel:
    model = AdaptedModel(base, CPU)
    matrices = [[f"model.layers.{layer}.self_attn.q_proj", 64, 64] for layer in range(2)]
    model.set_adapter({"rank": 2, "scale": 1, "trains_a": True, "trains_b": True, "matrices": matrices,
                       "output_tokens": []}, torch.arange(512).sin() / 10)
    return model


def decoder_of(base: torch.nn.Module) -> decoding.Decoder:
    return decoding.open_decoder(AdaptedModel(base, CPU), base)[0]


def sequence(key: int, tokens: list[int], parent: int = 0, past: int = 0) -> dict:
    return {"id": key, "tokens": tokens, "parent": parent, "past": past}


def watched_attention() -> Mock:
    functions = torch.nn.functional
    return patch.object(functions, "scaled_dot_product_attention", wraps=functions.scaled_dot_product_attention)


class DecodingTest(unittest.TestCase):
    def continue_at_random(self, base: torch.nn.Module, decoder: decoding.Decoder) -> None:
        """Begins, continues, forks, shortens and forgets texts, and compares each answer with a plain pass."""
        draw, keys, texts = random.Random(1), itertools.count(1), {0: []}
        for step in range(12):
            asked = []
            for parent in draw.choices(list(texts), k=4):
                past = max(len(texts[parent]) - draw.choice([0, 0, 0, 2]), 0)
                new = draw.choices(range(2, 64), k=draw.choice([1, 1, 7, 40]) if step % 2 else 1)
                asked.append(sequence(next(keys), texts[parent][:past] + new, parent, past))
            decoder.keep([] if step == 9 else list(texts))
            for one, answer in zip(asked, decoder.advance(asked, scores=step % 3 == 0), strict=True):
                tokens = torch.tensor(one["tokens"])
                logits = base(tokens[None], use_cache=False).logits[0]
                losses = torch.nn.functional.cross_entropy(logits[:-1], tokens[1:], reduction="none")
                torch.testing.assert_close(answer, logits[-1] if step % 3 else losses[one["past"]:], atol=1e-4, rtol=0)
            texts = {0: []} | dict(draw.sample(list(texts.items()), 1)) | {one["id"]: one["tokens"] for one in asked}

    def test_each_family_gives_the_logits_of_a_plain_pass(self) -> None:
        self.enterContext(patch.multiple(shared_pass, MOST_SCORES=3000, MOST_QUERIES=32))
        self.enterContext(patch.object(kv_pool, "SHORT_TOKENS", 48))
        for family in BATCHED | SERIAL:
            with self.subTest(family):
                reasons.notices.clear()
                base = tiny(family)
                self.continue_at_random(base, decoder_of(base))
                self.assertEqual("engine_unbatched" in reasons.notices, family in SERIAL)

    def test_texts_share_attention_over_a_cache_that_stays_in_place(self) -> None:
        decoder = decoder_of(tiny())
        asked = [sequence(key, [5] * key) for key in range(1, 17)]
        decoder.advance(asked, False)
        with watched_attention() as attention:
            for _ in range(10):
                decoder.keep([one["id"] for one in asked])
                asked = [sequence(one["id"] + 16, [*one["tokens"], 7], one["id"], len(one["tokens"])) for one in asked]
                decoder.advance(asked, False)
        keys = [call.args[1].data_ptr() for call in attention.call_args_list]
        self.assertEqual(keys, keys[:2] * 10)

    def test_another_callers_texts_change_no_shape(self) -> None:
        shapes = []
        for others in (1, 5):
            decoder = decoder_of(tiny())
            decoder.advance([sequence(1, [2, 3])], False)
            decoder.advance([sequence(10 + key, [4] * 30 * others) for key in range(others)], False)
            with watched_attention() as attention:
                decoder.advance([sequence(2, [2, 3, 4], 1, 2), sequence(3, [2, 3, 5], 1, 2)], False)
            shapes.append([(part.shape, part.stride()) for part in attention.call_args.args])
        self.assertEqual(*shapes)

    def test_a_text_that_overflows_spoils_no_neighbour_or_successor(self) -> None:
        base = tiny()
        base.get_input_embeddings().weight[63] = torch.nan
        decoder = decoder_of(base)
        answers = decoder.advance([sequence(1, [63] * 9), sequence(2, [3] * 8)], False)
        decoder.keep([2])
        answers += decoder.advance([sequence(3, [3] * 9, 2, 8), sequence(4, [4])], False)
        self.assertEqual([bool(answer.isfinite().all()) for answer in answers], [False, True, True, True])


class GradientTest(unittest.TestCase):
    def test_checkpointing_keeps_less_and_changes_no_bit(self) -> None:
        def gradient_and_bytes(base: torch.nn.Module) -> tuple[torch.Tensor, int]:
            sizes = []
            with torch.autograd.graph.saved_tensors_hooks(lambda kept: sizes.append(kept.nbytes) or kept, lambda x: x):
                return adapted(base).gradient([NOTE]), sum(sizes)

        base = tiny(attention_dropout=0.5)
        backward.checkpoint_layers(base)
        (plain, more), (recomputed, fewer) = gradient_and_bytes(tiny()), gradient_and_bytes(base)
        self.assertTrue(torch.equal(plain, recomputed))
        self.assertLess(fewer, more / 4)

    def test_fp16_keeps_small_and_large_gradients_and_remembers_no_overflow(self) -> None:
        exact, half, found = adapted(tiny()), adapted(tiny().half()), []
        for weight in (1e-7, 100, 1e-7):
            patient = [NOTE | {"weights": [weight] * 39 + [0]}]
            expected = exact.gradient(patient)[:-1]
            found.append(half.gradient(patient)[:-1])
            self.assertLess((found[-1] - expected).norm(), 0.02 * expected.norm())
        self.assertTrue(torch.equal(found[0], found[2]))

    def test_grouped_queries_reach_pytorch_in_a_form_that_every_kernel_takes(self) -> None:
        with watched_attention() as attention:
            found = adapted(tiny()).gradient([NOTE])
        self.assertNotIn("enable_gqa", attention.call_args.kwargs)
        self.assertTrue(attention.call_args.kwargs["is_causal"])
        torch.testing.assert_close(found, adapted(tiny(attn_implementation="eager")).gradient([NOTE]))

    def test_a_nondeterministic_kernel_is_refused(self) -> None:
        with self.assertRaises(RuntimeError) as refused:
            torch.zeros(2).put_(torch.tensor([0]), torch.ones(1))
        self.assertIn("needs put_, which is not deterministic", reasons.cause_of(refused.exception))


class ReasonsTest(unittest.TestCase):
    def setUp(self) -> None:
        reasons.notices.clear()
        self.folder = self.enterContext(tempfile.TemporaryDirectory())

    def test_an_unusable_driver_is_named(self) -> None:
        self.enterContext(patch.dict(os.environ, CUDA_VISIBLE_DEVICES="0"))
        self.enterContext(patch.object(torch.version, "cuda", "13.0"))
        with patch.multiple(torch.cuda, is_available=lambda: False, init=Mock(side_effect=RuntimeError("too old"))):
            self.assertEqual((devices.choose_device("cpu"), reasons.notices), (CPU, {}))
            self.assertEqual(devices.choose_device("auto"), CPU)
            self.assertIn("too old", reasons.notices["gpu_unused"])
            self.assertRaisesRegex(RuntimeError, "too old", devices.choose_device, "cuda")

    def test_each_rank_gets_its_own_gpu_if_the_build_has_kernels_for_it(self) -> None:
        card = SimpleNamespace(name="V100", major=7, minor=0, total_memory=1 << 34)
        self.enterContext(patch.multiple(torch.cuda, is_available=lambda: True, device_count=lambda: 4,
                                         set_device=Mock(), get_device_properties=lambda _: card))
        with patch.dict(os.environ, LOCAL_RANK="2"), patch.object(torch, "ones") as kernel:
            self.assertEqual([devices.choose_device(name).index for name in ("auto", "cuda", "cuda:1")], [2, 2, 3])
            self.assertRaisesRegex(RuntimeError, "no device cuda:4.*fewer ranks", devices.choose_device, "cuda:2")
            kernel.side_effect = RuntimeError("CUDA error: no kernel image is available")
            self.assertRaisesRegex(RuntimeError, "no kernels for the V100", devices.choose_device, "auto")

    def test_nf4_names_what_it_leaves_and_why_it_fails(self) -> None:
        for family in ("llama", "qwen3_moe"):
            self.assertEqual(reasons.notices, {})
            tiny(family).save_pretrained(self.folder)
            loading.load_model(self.folder, CPU, "nf4")
        self.assertIn("the experts", reasons.notices["engine_precision"])
        with patch("bitsandbytes.functional.quantize_4bit", side_effect=torch.OutOfMemoryError("out of memory")):
            self.assertRaisesRegex(RuntimeError, "out of memory", loading.load_model, self.folder, CPU, "nf4")

    def test_a_tensor_of_another_shape_is_named(self) -> None:
        tiny().save_pretrained(self.folder)
        tiny(intermediate_size=32).config.save_pretrained(self.folder)
        self.assertRaisesRegex(RuntimeError, "down_proj.*another shape", loading.load_model, self.folder, CPU, "fp32")


if __name__ == "__main__":
    torch.set_num_threads(1)
    transformers.logging.disable_default_handler()
    transformers.logging.disable_progress_bar()
    kernels.choose_kernels()
    unittest.main()
