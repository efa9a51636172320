"""convert.py CHECKPOINT OUT: writes a SmolLM2 checkpoint as an 8-bit GGUF file.

conda-forge's llama.cpp has no converter, and upstream's needs PyTorch. The metadata keys, tensor names and row order are
those that llama.cpp (MIT) defines for the Llama architecture in convert_hf_to_gguf.py.
"""

import json
import struct
import sys
from pathlib import Path

import gguf
import numpy


def tensors(path):
    """Yields the bfloat16 tensors of a safetensors file as float32."""
    with path.open("rb") as file:
        (header_bytes,) = struct.unpack("<Q", file.read(8))
        header = json.loads(file.read(header_bytes))
        header.pop("__metadata__", None)
        for name, entry in header.items():
            if entry["dtype"] != "BF16":
                sys.exit(f"{name} is {entry['dtype']}; only BF16 is supported")
            begin, end = entry["data_offsets"]
            file.seek(8 + header_bytes + begin)
            upper_halves = numpy.frombuffer(file.read(end - begin), "<u2").astype("<u4")
            yield name, (upper_halves << 16).view("<f4").reshape(entry["shape"])


def interleave(weights, heads):
    """The checkpoint's rotary embedding pairs the two halves of a head; llama.cpp pairs adjacent rows."""
    rows, columns = weights.shape
    return weights.reshape(heads, 2, rows // heads // 2, columns).swapaxes(1, 2).reshape(rows, columns)


def add_architecture(writer, config):
    for add, key in [
        (writer.add_block_count, "num_hidden_layers"),
        (writer.add_context_length, "max_position_embeddings"),
        (writer.add_embedding_length, "hidden_size"),
        (writer.add_feed_forward_length, "intermediate_size"),
        (writer.add_head_count, "num_attention_heads"),
        (writer.add_head_count_kv, "num_key_value_heads"),
        (writer.add_rope_freq_base, "rope_theta"),
        (writer.add_layer_norm_rms_eps, "rms_norm_eps"),
        (writer.add_bos_token_id, "bos_token_id"),
        (writer.add_eos_token_id, "eos_token_id"),
    ]:
        add(config[key])


def add_tokenizer(writer, tokenizer, template):
    ids = tokenizer["model"]["vocab"]
    control = {token["id"] for token in tokenizer["added_tokens"]}
    kinds = [gguf.TokenType.CONTROL if index in control else gguf.TokenType.NORMAL for index in range(len(ids))]
    merges = [pair if isinstance(pair, str) else " ".join(pair) for pair in tokenizer["model"]["merges"]]
    writer.add_tokenizer_model("gpt2")
    writer.add_tokenizer_pre("smollm")
    writer.add_token_list(sorted(ids, key=ids.get))
    writer.add_token_types(kinds)
    writer.add_token_merges(merges)
    writer.add_add_bos_token(False)
    writer.add_chat_template(template)


def convert(checkpoint, out):
    config, tokenizer, chat = (
        json.loads((checkpoint / f"{name}.json").read_text("utf-8")) for name in ["config", "tokenizer", "tokenizer_config"]
    )
    writer = gguf.GGUFWriter(out, "llama")
    add_architecture(writer, config)
    add_tokenizer(writer, tokenizer, chat["chat_template"])
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
    rotated = {"q_proj": config["num_attention_heads"], "k_proj": config["num_key_value_heads"]}
    for name, weights in tensors(checkpoint / "model.safetensors"):
        layer = name.split(".")[-2]
        if layer in rotated:
            weights = interleave(weights, rotated[layer])
        kind = gguf.GGMLQuantizationType.Q8_0 if weights.ndim == 2 else gguf.GGMLQuantizationType.F32
        writer.add_tensor(names.get_name(name, [".weight"]), gguf.quantize(weights, kind), raw_dtype=kind)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()


if __name__ == "__main__":
    convert(Path(sys.argv[1]), sys.argv[2])
