//! The refinement test of this protocol.
