"""Measures the blind server with a decoder of 1.7 billion weights; benchmarks/README.md explains it."""

import argparse
import tempfile
from pathlib import Path

from local_federation import deal
from local_runs import ROOT, Program, read_notes, write_notes

LARGE, SMALL = "HuggingFaceTB/SmolLM2-1.7B-Instruct", "HuggingFaceTB/SmolLM2-135M-Instruct"


def perplexity(program: Program, arguments: argparse.Namespace) -> None:
    for call in ("first", "second"):
        done = program.run("eval", "perplexity", "--model", arguments.model or LARGE, "--text", arguments.file,
                           "--backend", "encrypted", "--json", HIPPOCRYPT_CACHE=program.folder / "cache")
        score = done.result()
        print(f"{call} call: perplexity {score['perplexity']:.4f} on {score['tokens']} tokens, whose pass took "
              f"{score['tokens'] * score['seconds_per_token']:.1f} s; {done}")


def gradient(program: Program, arguments: argparse.Namespace) -> None:
    import local_accuracy  # noqa: PLC0415
    from model_files import ModelFiles  # noqa: PLC0415
    from torch_peer import add_adapter, load_model  # noqa: PLC0415

    files = ModelFiles(arguments.model or LARGE)
    sentences = files.sample(read_notes(arguments.file, "train"), arguments.sentences)
    model = add_adapter(load_model(files.folder))
    start = local_accuracy.save_random_start(model, program.folder / "start")
    reference = local_accuracy.torch_gradient(model, sentences)
    del model
    tiles = sum(len(each.tokens) for each in sentences) // 128 + 1
    ours = local_accuracy.program_gradient(
        program, files, start, sentences, "encrypted", "training.max_patient_tokens = 128", "training.accumulate = 1",
        f"encryption = {{tile_tokens = 128, train_tiles = {tiles}, eval_tiles = 1}}")
    print("cosine with PEFT in fp32: {:.4f} (A {:.4f}, B {:.4f}); ratio of the norms {:.4f}".format(
        *local_accuracy.compare(ours, reference)))


def layers(program: Program, arguments: argparse.Namespace) -> None:
    model, heldout = arguments.model or SMALL, read_notes(arguments.file, "heldout")
    notes = deal(read_notes(arguments.file, "train") + heldout[:30], program.folder)
    test = write_notes(program.folder / "test.jsonl", heldout[::arguments.every])
    examples = ["--examples", arguments.examples.resolve()] if arguments.examples else []
    for name in arguments.adapted:
        settings = ["--set", "adapter.blocks=all"] if name == "all" else []
        settings += ["--activated"] if arguments.activated else []
        config = program.folder / f"{name}.toml"
        program.run("init", "--output", config, "--model", model, "--epsilon", arguments.epsilon, "--patients", 1000,
                    "--practice", "--effort", "quick", "--backend", "encrypted", *settings, *examples,
                    "--notes", *notes)
        run = program.train("simulate", config, "--backend", "plain-int8")
        scores = program.run("eval", "extraction", "--model", model, "--data", test,
                             "--adapter", run.folder / "adapter", "--json").result()
        f1, low, high = (100 * scores["models"][-1]["all"]["strict"][key] for key in ("f1", "f1_low", "f1_high"))
        print(f"{name} layers: strict F1 {f1:.1f} ({low:.1f} to {high:.1f}) on {scores['notes']} sentences; "
              f"training {run.process}", flush=True)


def main() -> None:
    commands = {command.__name__: command for command in (perplexity, gradient, layers)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=commands)
    parser.add_argument("file", type=Path, help="a text for perplexity, or a corpus in JSON Lines")
    parser.add_argument("--model")
    parser.add_argument("--sentences", type=int, default=5, help="in the step of `gradient`")
    parser.add_argument("--examples", type=Path, help="table of few-shot examples for `layers`")
    parser.add_argument("--epsilon", default="8", help="for `layers`; inf trains without noise")
    parser.add_argument("--adapted", nargs="+", choices=("last", "all"), default=("last", "all"),
                        help="layers that `layers` gives an adapter, with one run for each")
    parser.add_argument("--activated", action="store_true", help="`layers` trains an activated LoRA")
    parser.add_argument("--every", type=int, default=1, help="score only every so many held-out sentences")
    parser.add_argument("--build", type=Path, default=ROOT / "build/release", help="folder with the programs")
    parser.add_argument("--keep", type=Path, help="new folder that keeps all files")
    arguments = parser.parse_args()
    programs = arguments.build.resolve() / "cli"
    with tempfile.TemporaryDirectory() as temporary:
        folder = (arguments.keep or Path(temporary)).resolve()
        folder.mkdir(exist_ok=True)
        commands[arguments.command](Program(programs / "hippocrypt", folder), arguments)


if __name__ == "__main__":
    main()
