//! Makes a failing sequence as short and plain as possible.

use super::{
    check::{Failure, Steps, replay},
    content::Content,
    step::Step,
};

/// Each makes one field plain.
const SIMPLIFICATIONS: [fn(&mut Content); 7] = [
    |line| line.barriers = 0,
    |line| line.start = None,
    |line| line.end = None,
    |line| line.warrant = None,
    |line| line.version = 0,
    |line| line.is_armed = false,
    |line| line.phone = 0,
];

pub fn shrink(mut failure: Failure) -> Failure {
    loop {
        let fails_alike = |steps: Steps| replay(&steps).err().filter(|it| it.kind() == failure.kind());
        match smaller(&failure.steps).into_iter().find_map(fails_alike) {
            Some(smaller) => failure = smaller,
            None => return failure,
        }
    }
}

fn lines(step: &mut Step) -> &mut [Content] {
    match step {
        Step::Put(line) | Step::Import(line) => std::slice::from_mut(line),
        Step::Sync { lines, .. } => lines,
        _ => &mut [],
    }
}

/// The sequences without one step, without one reference in some syncs, or with one field plain in all lines.
fn smaller(steps: &Steps) -> Vec<Steps> {
    let changed = |change: &dyn Fn(&mut Steps)| {
        let mut steps = steps.clone();
        change(&mut steps);
        steps
    };
    let mut all = Vec::from_iter((0..steps.len()).rev().map(|at| changed(&|steps| drop(steps.remove(at)))));
    for (at, (_, step)) in steps.iter().enumerate() {
        let Step::Sync { lines, .. } = step else { continue };
        for (line, range) in lines.iter().flat_map(|line| [(line, at..steps.len()), (line, at..at + 1)]) {
            all.push(changed(&|steps| {
                for (_, step) in &mut steps[range.clone()] {
                    if let Step::Sync { lines, .. } = step
                        && lines.len() > 1
                    {
                        lines.retain(|it| it.key.reference != line.key.reference);
                    }
                }
            }));
        }
    }
    for simplify in SIMPLIFICATIONS {
        all.push(changed(&|steps| steps.iter_mut().flat_map(|it| lines(&mut it.1)).for_each(simplify)));
    }
    all.retain(|it| it != steps);
    all
}
