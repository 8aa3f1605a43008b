"""Measures real processes for docs/reference/performance.md. The three programs must be in PATH.

steps MODEL     what `plan` says of a step on two lines, beside what the step then takes
generate MODEL  seconds a token over a round trip of 20 ms, with four trips a block and with two
large           a hospital's processor time and memory in the shape of Llama-3.1-8B (needs 16 GB)
"""

import argparse
import json
import math
import random
import shutil
import statistics
import tempfile
from pathlib import Path

from local_parties import NOTE_TOKENS, ROOT, Parties, StepCost, run

LARGE_TOKENS, HIDDEN, FFN, KEYS, VOCABULARY = 2048, 4096, 14336, 1024, 128256


def steps(parties: Parties, model: Path) -> None:
    settings = ['encryption.oracle = "auto"', "encryption.tile_tokens = 512"]
    parties.configure(model, 1024, *settings)
    parties.line.round_trip = 0.005
    with parties.server(model):
        for mbit in (100, 1000):
            parties.configure(model, 1024, *settings)
            parties.line.mbit = mbit
            table = json.loads(run("hippocrypt", "plan", parties.site, "--json"))["placement"]
            row = table["lines"][0]
            print(f"{mbit} Mbit/s, measured as {row['mbit']:.0f}: "
                  f"plan gives the server {table['server_blocks']} blocks")
            for place in ("home", "server"):
                split = f"encryption.server_blocks = {row[place]['server_blocks']}"
                parties.configure(model, 1024, *settings, split)
                print(f"  {place}: planned {row[place]['step_seconds']:.1f} s, "
                      f"took {parties.second_step(mbit).seconds:.1f} s")


def generate(parties: Parties, model: Path) -> None:
    part = parties.folder / "part"
    run("hippocrypt", "model", "client-part", model, part, "--two-trips")
    parties.configure(part, 1024, "encryption.two_trips = true")
    times: dict[str, list[float]] = {"true": [], "false": []}
    parties.line.round_trip = 0.02
    with parties.server(model):
        for two_trips in [*times] * 3:
            parties.configure(part, 1024, f"encryption.two_trips = {two_trips}")
            answer = run("hippocrypt", "generate", "--site", parties.site, "--prompt",
                         "The patient", "--greedy", "--max-tokens", 6, "--json")
            times[two_trips].append(json.loads(answer)["seconds_per_token"])
    two, four = map(statistics.median, times.values())
    print(f"four trips {four:.2f} s, two trips {two:.2f} s: {two / four:.2f}")


def write_large_model(folder: Path, blocks: int, vocabulary: int) -> None:
    """Its weights are random, of either sign and between 1/128 and 1/32."""
    shutil.copytree(ROOT / "data/model", folder, dirs_exist_ok=True)
    config = json.loads((folder / "config.json").read_text())
    config.update(hidden_size=HIDDEN, intermediate_size=FFN, num_hidden_layers=blocks,
                  num_attention_heads=32, num_key_value_heads=8, head_dim=128,
                  vocab_size=vocabulary, tie_word_embeddings=False)
    (folder / "config.json").write_text(json.dumps(config))
    block = {"input_layernorm": [HIDDEN], "post_attention_layernorm": [HIDDEN],
             "self_attn.q_proj": [HIDDEN, HIDDEN], "self_attn.o_proj": [HIDDEN, HIDDEN],
             "self_attn.k_proj": [KEYS, HIDDEN], "self_attn.v_proj": [KEYS, HIDDEN],
             "mlp.gate_proj": [FFN, HIDDEN], "mlp.up_proj": [FFN, HIDDEN],
             "mlp.down_proj": [HIDDEN, FFN]}
    shapes = {f"model.layers.{b}.{name}": block[name] for b in range(blocks) for name in block}
    shapes |= {"model.norm": [HIDDEN], "model.embed_tokens": [vocabulary, HIDDEN],
               "lm_head": [vocabulary, HIDDEN]}
    header, end = {}, 0
    for name, shape in shapes.items():
        begin, end = end, end + 2 * math.prod(shape)
        header[f"{name}.weight"] = {"dtype": "BF16", "shape": shape, "data_offsets": [begin, end]}
    values = bytearray(random.Random(1).randbytes(2 * 1_000_003))
    values[1::2] = bytes(high & 0x80 | 0x3C for high in values[1::2])
    text = json.dumps(header).encode()
    with (folder / "model.safetensors").open("wb") as file:
        file.write(len(text).to_bytes(8, "little") + text)
        for at in range(0, end, len(values)):
            file.write(values[:end - at])


def large_step(parties: Parties, blocks: int, vocabulary: int) -> StepCost:
    model, part = parties.folder / "large", parties.folder / "part"
    write_large_model(model, blocks, vocabulary)
    run("hippocrypt", "model", "client-part", model, part)
    parties.configure(part, LARGE_TOKENS, "training.activation_mib = 0")
    with parties.server(model):
        cost = parties.second_step()
    print(f"encrypted, {blocks} blocks, {vocabulary} words: {cost}")
    return cost


def large(parties: Parties) -> None:
    """Takes the cost of a block from one model and that of the head from another."""
    with_head = large_step(parties, 1, VOCABULARY)
    one = large_step(parties, 1, 2048)
    three = large_step(parties, 3, 2048)
    parties.configure(parties.folder / "large", 1024 + 2 * NOTE_TOKENS,
                      'encryption.oracle = "plain-fp32"')
    plain_block = parties.second_step().processor_seconds / 3 / 1024
    block = (three.processor_seconds - one.processor_seconds) / 2 / LARGE_TOKENS
    head = (with_head.processor_seconds - one.processor_seconds) / LARGE_TOKENS
    print(f"ms a token: encrypted block {block * 1e3:.2f}, plain block {plain_block * 1e3:.2f}, "
          f"head {head * 1e3:.1f}")
    print(f"32 blocks: {(32 * block + head) / (32 * plain_block + head):.3f} of plain fp32")
    memory = with_head.private_bytes + 31 * (three.private_bytes - one.private_bytes) / 2
    print(f"32 blocks: {memory / 2**30:.1f} GiB besides mapped files")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", choices=["steps", "generate", "large"])
    parser.add_argument("model", nargs="?", type=Path, default=ROOT / "data/model")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        parties = Parties(Path(folder))
        if arguments.what == "large":
            large(parties)
        else:
            (steps if arguments.what == "steps" else generate)(parties, arguments.model.resolve())


if __name__ == "__main__":
    main()
