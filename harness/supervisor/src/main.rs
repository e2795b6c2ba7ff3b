//! A host for the tests of the supervisor, whose own program has several threads.

fn main() {
    supervisor::serve_if_asked();
}
