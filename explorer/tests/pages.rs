//! Pages with an outcome, uploads of several files, and what the chart gets about a broken guarantee.

use explorer::{Opened, OutcomeView, Page, report_on_page};
use serde_json::{Value, json};

use crate::api::TestServer;

const WATCH_GAP: &str = r#"{"schema":1,"initial":null,"versions":"revision"}
{"process":0,"key":"x","f":"write","value":5,"type":"ok","invoke":100,"return":104,"version":7}
{"process":0,"key":"x","f":"write","value":6,"type":"ok","invoke":105,"return":108,"version":8}
{"process":0,"key":"x","f":"write","value":7,"type":"ok","invoke":109,"return":112,"version":9}
{"watch":0,"from":7,"node":"n1","at":106,"events":[[7,"x",5]]}
{"watch":1,"from":7,"node":"n2","at":106,"events":[[7,"x",5]]}
{"watch":1,"from":7,"node":"n2","at":113,"events":[[9,"x",7]]}
"#;

fn upload_of(files: &[(&str, &str)]) -> String {
    let list: Vec<_> = files.iter().map(|(name, text)| (name, text.len())).collect();
    let contents: String = files.iter().map(|(_, text)| *text).collect();
    format!("{}\n{contents}", json!(list))
}

fn page_of(headline: &str) -> Page {
    let (verdict, headline) = ("holds".to_owned(), headline.to_owned());
    let outcome = OutcomeView { verdict, headline, ..OutcomeView::default() };
    Page { outcome: Some(outcome), ..Page::default() }
}

#[test]
fn an_outcome_alone_is_a_page_in_a_file_and_on_a_server() {
    let page = page_of("all is well");
    let outcome = json!({
        "verdict": "holds", "headline": "all is well", "warnings": [], "not_checked": [], "checks": [],
    });
    let report = report_on_page(&page).expect("a report");
    assert!(report.contains(&format!(r#">{{"kind":"outcome","outcome":{outcome}}}</script>"#)));
    let server = TestServer::with(Opened::Nothing, |server| server.showing(page, None));
    let opened = server.client.get("/api/v1/opened").json();
    assert_eq!(opened, json!({"schema": 1, "kind": "outcome", "outcome": outcome}));
}

#[test]
fn the_program_gets_all_uploaded_files_at_once() {
    let server = TestServer::with(Opened::Nothing, |server| {
        server.judging_uploads(|upload| {
            Ok((page_of(&json!([upload.files, upload.format, upload.object]).to_string()), None))
        })
    });
    let page =
        server.client.post("/pages?format=&object=set", upload_of(&[("a", "A"), ("b", "B\n")]));
    let received = json!([[["a", [65]], ["b", [66, 10]]], null, "set"]);
    assert_eq!(page.json()["outcome"]["headline"], received.to_string());
    for body in ["", "[]\n", "[[\"a\",2]]\nA"] {
        assert_eq!(server.client.post("/pages", body).status, 400, "{body}");
    }
}

#[test]
fn the_rows_of_a_finding_have_their_times_and_their_watch() {
    let page = TestServer::new().client.post("/pages", upload_of(&[("a.jsonl", WATCH_GAP)])).json();
    let rows = page["history"]["findings"][0]["rows"].as_array().expect("rows");
    let places =
        rows.iter().map(|row| json!([row["id"], row["call"], row["return"], row["watch"]]));
    let watch = json!({"id": 1, "node": "n2", "responses": [106, 113]});
    assert_eq!(
        Value::from_iter(places),
        json!([[null, 106, 106, watch], [1, 105, 108, null], [null, 113, 113, watch]])
    );
}

#[test]
fn a_large_page_has_the_operations_of_a_finding() {
    let read = r#"{"process":1,"key":"y","f":"read","type":"fail","invoke":1,"return":2}"#;
    let text = WATCH_GAP.replacen('\n', &format!("\n{}", format!("{read}\n").repeat(50_000)), 1);
    let page = TestServer::new().client.post("/histories", text).json();
    let ids =
        page["operations"].as_array().expect("operations").iter().map(|one| one["id"].clone());
    assert_eq!(page["findings"][0]["rows"][1]["id"], 50_001);
    assert_eq!(Value::from_iter(ids), json!([50_000, 50_001, 50_002]));
}
