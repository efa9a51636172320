#!/bin/sh
# Installs llama.cpp from conda-forge and SmolLM2-135M-Instruct (Apache-2.0) from Hugging Face, and prints the folder that
# holds bin/llama-server and model.gguf. Needs micromamba, Python 3 with venv, and 1.5 GB of disk. A second run reuses it.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
cache=${HOMEOSTAT_CACHE:-$HOME/.cache/homeostat}/llama.cpp

if [ ! -x "$cache/bin/llama-server" ]; then
  command -v micromamba >/dev/null || { echo "micromamba is not installed: see https://mamba.readthedocs.io" >&2; exit 1; }
  micromamba create --yes --quiet --prefix "$cache" --override-channels --channel conda-forge 'llama.cpp=*=cpu*' >&2
fi

if [ ! -f "$cache/model.gguf" ]; then
  work=$cache/conversion
  [ -x "$work/venv/bin/hf" ] || { python3 -m venv "$work/venv" && "$work/venv/bin/pip" install --quiet --no-compile huggingface_hub gguf numpy; } >&2
  # One file at a time needs no listing of the repository, which a mirror may lack.
  for file in config.json tokenizer.json tokenizer_config.json model.safetensors; do
    "$work/venv/bin/hf" download HuggingFaceTB/SmolLM2-135M-Instruct "$file" --local-dir "$work/checkpoint" >&2
  done
  "$work/venv/bin/python" "$here/convert.py" "$work/checkpoint" "$work/model.gguf" >&2
  mv "$work/model.gguf" "$cache/model.gguf"
  rm -r "$work"
fi

echo "$cache"
