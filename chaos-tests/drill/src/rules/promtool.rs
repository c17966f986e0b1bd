//! Evaluates the shipped rules and queries with `promtool test rules`, which needs no server.
//!
//! That command prints a query's result only if it differs from the expected one. So the test expects nothing, and the
//! query always returns a marker, which also proves that the output was understood.

use std::{collections::BTreeMap, fs, io, process::Command};

use anyhow::{Context, bail};
use serde_json::json;

use super::RULES;

/// The value of each set of labels.
pub type Samples = BTreeMap<BTreeMap<String, String>, f64>;

/// Series that start at time zero.
#[derive(Debug)]
pub struct Input {
    /// The name with the labels, and the values.
    pub(super) series: Vec<(String, String)>,
    /// Between two values.
    pub(super) interval_ms: u64,
    /// Between two evaluations of the rules.
    pub(super) step_ms: u64,
    /// A multiple of the step.
    pub(super) end_ms: u64,
}

impl Input {
    /// Runs the rules, and returns each query's result at the end. No label of a result may have a comma or a brace.
    pub fn query(&self, queries: &[String]) -> anyhow::Result<Vec<Samples>> {
        let numbered =
            queries.iter().enumerate().map(|(at, it)| format!(r#" or label_replace({it}, "query", "{at}", "", "")"#));
        let expr = r#"label_replace(vector(1), "query", "marker", "", "")"#.to_owned() + &String::from_iter(numbered);
        let series = self.series.iter().map(|(series, values)| json!({"series": series, "values": values}));
        let [interval, step, end] = [self.interval_ms, self.step_ms, self.end_ms].map(|ms| format!("{ms}ms"));
        let test = json!({
            "rule_files": ["rules.yml"],
            "evaluation_interval": step,
            "tests": [{
                "interval": interval,
                "input_series": Vec::from_iter(series),
                "promql_expr_test": [{"expr": expr, "eval_time": end}],
            }],
        });
        let directory = tempfile::tempdir()?;
        fs::write(directory.path().join("rules.yml"), RULES)?;
        // JSON is YAML.
        fs::write(directory.path().join("test.yml"), test.to_string())?;
        let output = match Command::new("promtool").args(["test", "rules", "test.yml"]).current_dir(&directory).output()
        {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                bail!("promtool is not on the PATH; install Prometheus, and run `alert-chaos check` on this report")
            }
            output => output.context("failed to run promtool")?,
        };
        let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        parse(&printed, queries.len()).with_context(|| {
            let last = printed.trim_end().lines().last().unwrap_or_default().trim();
            format!(
                "promtool gave no result ({}): {}",
                output.status,
                &last[last.ceil_char_boundary(last.len().saturating_sub(300))..]
            )
        })
    }
}

/// Reads a line such as `got: {a="b", query="0"} 1E+00, {query="marker"} 1E+00`.
fn parse(printed: &str, queries: usize) -> Option<Vec<Samples>> {
    let line = printed.lines().find_map(|line| line.trim().strip_prefix("got: {"))?;
    let (mut results, mut has_marker) = (vec![Samples::new(); queries], false);
    for sample in line.split(", {") {
        let (labels, value) = sample.split_once("} ")?;
        let labels =
            labels.split(", ").map(|it| it.split_once('=').map(|(k, v)| (k.into(), v.trim_matches('"').into())));
        let mut labels: BTreeMap<String, String> = labels.collect::<Option<_>>()?;
        match labels.remove("query")?.as_str() {
            "marker" => has_marker = true,
            at => drop(results.get_mut(at.parse::<usize>().ok()?)?.insert(labels, value.parse().ok()?)),
        }
    }
    has_marker.then_some(results)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_without_the_marker_is_no_result() {
        let results =
            parse("  exp: nil\n  got: {a=\"b c\", query=\"1\"} 1.5E+01, {query=\"marker\"} 1E+00\n", 2).unwrap();
        assert_eq!(results, [Samples::new(), Samples::from([([("a".into(), "b c".into())].into(), 15.0)])]);
        for printed in ["", "  SUCCESS", "got: nil", "got: {query=\"0\"} 1E+00", "got: {query=\"marker\"}"] {
            assert_eq!(parse(printed, 1), None, "{printed}");
        }
    }
}
