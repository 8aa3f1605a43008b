"""The output matrix (lm_head) of a decoder, with the program's output adapter."""

from collections.abc import Callable

import torch


class OutputMatrix:
    """Some models multiply the matrix's outputs by a constant, or cap them with tanh.

    The program gets hidden states times that constant. It trains without the cap, which changes no ranking of tokens.
    """

    def __init__(self, model: torch.nn.Module, probe: Callable[[], torch.Tensor]) -> None:
        """`probe` returns the model's logits for some public tokens."""
        self._layer = model.get_output_embeddings()
        self._layer.register_forward_hook(self._adapt)
        self._tokens: torch.Tensor | None = None
        self._rows = torch.zeros(0)
        self._recorded: list[torch.Tensor] | None = None
        logits, _, outputs = self._record(probe)
        # A cap hardly changes the smallest outputs.
        smallest = outputs.abs().masked_fill(outputs == 0, torch.inf).flatten().topk(15, largest=False).indices
        self._scale = (logits.flatten()[smallest] / outputs.flatten()[smallest]).median()

    def set_adapter(self, tokens: list[int], rows: torch.Tensor) -> None:
        self._tokens = torch.tensor(tokens, device=rows.device) if tokens else None
        self._rows = rows.view(len(tokens), -1) if tokens else rows

    def base_rows(self, tokens: list[int]) -> torch.Tensor:
        """Returns the base model's rows of these tokens, each followed by its bias."""
        rows = self._layer.weight[tokens].float()
        bias = getattr(self._layer, "bias", None)
        last = torch.zeros(len(tokens), device=rows.device) if bias is None else bias[tokens].float() * self._scale
        return torch.cat([rows, last[:, None]], dim=1)

    def answer_states(self, forward: Callable[[], torch.Tensor], places: torch.Tensor, targets: torch.Tensor,
                      likeliest: int) -> torch.Tensor:
        """Returns a row for each place, as PredictionSummary in the program describes it."""
        _, states, outputs = self._record(forward)
        if len(states) != len(places):
            states, outputs = states[places], outputs[places]
        logits = outputs * self._scale
        best = logits.topk(likeliest)
        return torch.cat([states * self._scale, logits.logsumexp(dim=1, keepdim=True),
                          logits.gather(1, targets[:, None]), best.indices.float(), best.values], dim=1)

    def _record(self, forward: Callable[[], torch.Tensor]) -> tuple[torch.Tensor, torch.Tensor, torch.Tensor]:
        """Returns the result of `forward`, and the matrix's inputs and outputs in it."""
        recorded: list[torch.Tensor] = []
        self._recorded = recorded
        logits = forward()
        self._recorded = None
        states, outputs = (part.flatten(0, -2).float() for part in recorded)
        return logits, states, outputs

    def _adapt(self, _module: object, inputs: tuple[torch.Tensor, ...], output: torch.Tensor) -> torch.Tensor:
        if self._tokens is not None:
            output = output.float().index_add(-1, self._tokens, inputs[0].float() @ self._rows.T)
        if self._recorded is not None:
            self._recorded += [inputs[0], output.clone()]  # The model may scale its output in place.
        return output
