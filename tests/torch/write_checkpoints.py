"""Writes a model's weights with torch.save in several ways: write_checkpoints.py MODEL OUT."""

import json
import shutil
import sys
import zipfile
from collections import OrderedDict
from pathlib import Path
from typing import Any

import torch
from safetensors.torch import load_file, save_file

MODEL, OUT = map(Path, sys.argv[1:])
BIN = "pytorch_model.bin"


def folder(name: str) -> Path:
    shutil.copytree(MODEL, OUT / name, ignore=shutil.ignore_patterns("*.safetensors"))
    return OUT / name


def repack(name: str, method: int) -> None:
    with zipfile.ZipFile(OUT / "zip" / BIN) as old, zipfile.ZipFile(folder(name) / BIN, "w", method) as new:
        for member in old.namelist():
            new.writestr(member, old.read(member))


# Every value fits all three types, so every folder holds the same model.
weights: Any = OrderedDict((name, (value * 16).round().div(16).bfloat16().float())
                           for name, value in load_file(MODEL / "model.safetensors").items())
save_file(weights, folder("safetensors") / "model.safetensors")
weights["lm_head.weight"] = weights["model.embed_tokens.weight"]
weights._metadata = OrderedDict({"": {"version": 1}})
torch.save(weights, folder("zip") / BIN)
torch.save(weights, folder("old") / BIN, _use_new_zipfile_serialization=False)
torch.save({name: torch.nn.Parameter(value.half()) for name, value in weights.items()}, folder("parameters") / BIN,
           pickle_protocol=4)
flat = torch.cat([value.t().flatten() for value in weights.values()]).bfloat16()
parts = iter(flat.split([value.numel() for value in weights.values()]))
torch.save({name: next(parts).view(value.t().shape).t() for name, value in weights.items()}, folder("views") / BIN)
shards = {name: f"pytorch_model-0000{i % 2 + 1}-of-00002.bin" for i, name in enumerate(weights)}
(folder("shards") / f"{BIN}.index.json").write_text(json.dumps({"weight_map": shards}))
for shard in set(shards.values()):
    torch.save({name: weights[name] for name in shards if shards[name] == shard}, OUT / "shards" / shard)
zipfile.ZIP64_LIMIT = 1000  # This gives a small file the records of one above 4 GB.
repack("zip64", zipfile.ZIP_STORED)
repack("compressed", zipfile.ZIP_DEFLATED)
torch.save(torch.nn.Linear(1, 1), folder("module") / BIN)
torch.save({"epoch": 3, "model": weights}, folder("training") / BIN)
(folder("cut") / BIN).write_bytes((OUT / "zip" / BIN).read_bytes()[:100_000])
