//! The built-in protocols, under the names that the tests of `--export` use.

#[doc(inline)]
pub use ::models::PROTOCOLS;

#[doc(no_inline)]
pub use super::registry;
