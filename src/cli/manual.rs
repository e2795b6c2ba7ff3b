//! `manual`: generates manual pages from the definitions of the arguments.

use clap::Command;
use clap_mangen::Man;

use crate::cli::verbs::ManualArgs;
use crate::shared::files::{self, ResultFile};
use crate::shared::output;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};

pub(crate) fn run(context: &Context, args: &ManualArgs) -> Result<Exit, Failure> {
    let command = crate::cli::parser_with_help_examples::command(
        context.registry,
        context.systems,
        &context.command,
    );
    let mut command = command.display_name(context.program()).disable_help_subcommand(true);
    command.build();
    match &args.directory {
        None => output::print(&page(&command)?)?,
        Some(directory) => {
            let verbs = command.get_subcommands().filter(|verb| !verb.is_hide_set());
            let path = |command: &Command| directory.join(Man::new(command.clone()).get_filename());
            let commands: Vec<_> = std::iter::once(&command).chain(verbs).collect();
            commands.iter().try_for_each(|command| {
                files::check_writable(&path(command), ResultFile::Manual)
            })?;
            for command in commands {
                files::write_text(&path(command), ResultFile::Manual, &page(command)?)?;
            }
        }
    }
    Ok(Exit::Holds)
}

fn page(command: &Command) -> Result<String, Failure> {
    let mut page = Vec::new();
    let source = concat!("Quorate ", env!("CARGO_PKG_VERSION"));
    Man::new(command.clone()).source(source).render(&mut page).map_err(|error| {
        Failure::new(Kind::Internal, format!("the manual page cannot be generated: {error}"))
    })?;
    // clap calls the text that follows the options in the help `EXTRA`, which says nothing to readers.
    Ok(String::from_utf8_lossy(&page).replace(".SH EXTRA", ".SH \"EXAMPLES AND EXIT CODES\""))
}
