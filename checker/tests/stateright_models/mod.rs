//! Models that were written for stateright, and the library that checks them.

mod actor_models;
mod invalid_actor_models;
mod left_out_parts;
mod library;
mod library_actor_models;
mod like_stateright;
mod many_histories;
mod random_actor_models;
mod random_left_out_parts;
mod rare_violations;
mod stateright_defects;
