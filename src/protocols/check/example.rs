//! `--example`: the path to a property that the user names.

use checker::search::Path;
use checker::system::Kind as PropertyKind;
use registry::{
    CheckReport, EventView, Instance, Listed, PropertyInfo, Request, RequestError, StateView,
    nearest,
};

use crate::shared::output;
use crate::shared::runtime::error::Failure;

/// Finds the property or question for `--example`.
pub(crate) fn find_example(
    protocol: &'static dyn Listed,
    (instance, request): (&dyn Instance, &Request),
    name: &str,
) -> Result<PropertyInfo, Failure> {
    if let Some(found) = instance.properties().into_iter().find(|property| property.name == name) {
        return Ok(found);
    }
    let properties =
        |request| protocol.questioned(&request).map_or(Vec::new(), |one| one.properties());
    let mut sometimes = properties(request.clone());
    sometimes.retain(|property| property.kind == PropertyKind::Sometimes);
    let quoted: Vec<_> = sometimes.iter().map(|property| format!("`{}`", property.name)).collect();
    let failure = Failure::from(RequestError::Unknown {
        what: "`sometimes` property",
        name: name.to_owned(),
        known: format!("{} in this scope", quoted.join(", ")),
        nearest: nearest(name, sometimes.iter().map(|property| property.name)).map(str::to_owned),
    });
    let has_it = |scope: &&str| {
        let request = Request { scope: Some((*scope).to_owned()), ..Request::default() };
        properties(request).iter().any(|property| property.name == name)
    };
    Err(match protocol.scopes().iter().map(|scope| scope.name).find(has_it) {
        Some(scope) => failure.hint(format!("the scope `{scope}` has this property")),
        None => failure,
    })
}

/// Returns the path that reaches a `sometimes` property, or violates an `always` property. Prints a note if the search
/// has found none.
pub(super) fn path_to_example(
    checked: &CheckReport,
    PropertyInfo { name, kind, .. }: PropertyInfo,
) -> Option<(&'static str, &Path<StateView, EventView>)> {
    let path = checked.report.property(name)?.path.as_ref();
    if path.is_none() {
        let wanted = kind == PropertyKind::Sometimes;
        output::note(&format!(
            "the search reached no state in which `{name}` is {wanted}, so there is no example of it"
        ));
    }
    Some((name, path?))
}
