"""Computes gradients, losses and logits with PyTorch for the hippocrypt program, which starts it."""
