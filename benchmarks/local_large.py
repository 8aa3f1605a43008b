"""Memory and start time of `hippocrypt train` on a GGUF file in the shape of Llama-3.1-8B."""

import argparse
import shutil

from gguf_files import write_llama_8b_shape
from local_runs import Program


def main(program: Program, arguments: argparse.Namespace) -> None:
    model, cache = program.folder / "large.gguf", program.folder / "cache"
    write_llama_8b_shape(model, arguments.layers, arguments.vocab)
    print(f"{arguments.layers} layers, vocabulary {arguments.vocab}: "
          f"{model.stat().st_size / 1e9:.2f} GB in Q4_1")
    notes = [{"prompt": f"Bed {i} has had chest pain since the morning and takes aspirin.\nFacts:",
              "completion": '{"drug":["aspirin"]}'} for i in range(arguments.sentences)]
    config = program.configure(model, notes, "run.steps_per_round = 1", 'adapter.mode = "lora"',
                               "privacy.noise_multiplier = 1.0")
    for start in ("first", "second"):
        run = program.train("train", config, "--backend", "plain-int8", HIPPOCRYPT_CACHE=cache)
        step = run.events("steps")[0]
        if step["loss"] is None or step["rejected_units"] > 0:
            raise SystemExit("the step's loss or gradient is not finite")
        ready = run.times("run_start")[0]
        print(f"{start} start: training begins after {ready:.1f} s, the step takes "
              f"{run.times('step')[0] - ready:.1f} s (loss {step['loss']:.2f}); in all {run.process}")
    cached = sum(file.stat().st_size for file in cache.rglob("*") if file.is_file())
    print(f"cache: {cached / 1e9:.2f} GB")
    shutil.rmtree(cache, ignore_errors=True)
