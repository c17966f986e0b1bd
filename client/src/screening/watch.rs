//! Keeps screened lists under watch. A long list takes several streams, whose messages become one stream of news.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    pin::Pin,
    sync::Arc,
    time::SystemTime,
};

use futures::{
    Stream, StreamExt,
    stream::{self, SelectAll},
};
use prost::Message;

use super::{
    List, Namesakes, Screening,
    plan::Plan,
    watched::{Update, Watched},
};
use crate::{AlertClient, BatchAnswer, BatchOptions, Error, Gap, limits, pb};

/// Screened lists that stay under watch.
#[non_exhaustive]
pub struct Watch {
    /// The first results.
    pub screening: Screening,
    /// The live sources. They were searched, but their changes are not watched.
    pub not_watched: Vec<String>,
    /// Its last item is [`News::Ended`] or an error. After an error nobody is watched: screen the lists again.
    pub news: Pin<Box<dyn Stream<Item = Result<News, Error>> + Send>>,
}

/// What has happened since the screening.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub enum News {
    /// The result of a traveller has changed.
    Changed(Box<Update>),
    /// The present gaps. While there are any, the absence of news proves nothing. Empty once all have closed.
    Gaps(Vec<String>),
    /// The watch has reached its time.
    Ended {
        /// False if a gap is open, or the latest search for some traveller was incomplete.
        is_complete: bool,
    },
}

/// A message, and the number of its stream.
type Numbered = (usize, pb::WatchListResponse);
type Streams = SelectAll<Pin<Box<dyn Stream<Item = Result<Numbered, Error>> + Send>>>;

impl AlertClient {
    /// Screens `lists` as [`screen_lists`](Self::screen_lists) does, and keeps them under watch until `until`, which is
    /// at most three days away. Guesses in other text are searched once, and are not watched.
    ///
    /// # Errors
    /// The watch was rejected or no node responded. Nobody is then clear.
    pub async fn watch_lists(
        &self,
        mut options: BatchOptions,
        lists: Vec<List>,
        namesakes: Namesakes,
        until: SystemTime,
    ) -> Result<Watch, Error> {
        // All searches share one id.
        crate::call::fill_context(&mut options.context, self.defaults(), self.routing().random());
        let (mut plan, queries) = Plan::new(lists, namesakes);
        let open = |(number, queries)| {
            let BatchOptions { context, read, max_candidates } = options.clone();
            let until = Some(until.into());
            let request = pb::WatchListRequest { context, read, queries, max_candidates, until, token: Vec::new() };
            self.watch_list(request).map(move |message| message.map(|it| (number, it))).boxed()
        };
        let mut streams: Streams = split(queries, &plan.owners).into_iter().enumerate().map(open).collect();
        let mut first = vec![BatchAnswer::default(); plan.owners.len()];
        let (mut backlog, mut not_watched) = (VecDeque::new(), BTreeSet::new());
        while !plan.is_answered() {
            let next = streams.next().await;
            let (number, mut message) = next.ok_or_else(|| Error::protocol("the watch ended before its results"))??;
            let context = message.answer.clone().map(Arc::new);
            for answer in std::mem::take(&mut message.answers) {
                match answer.result.as_ref().and_then(|it| plan.awaited(&it.key)) {
                    Some(index) => {
                        first[index] =
                            BatchAnswer { answer: answer.result.unwrap_or_default(), context: context.clone() };
                        plan.add(first[index].clone());
                    }
                    // One stream may have news while another is still searching.
                    None => message.answers.push(answer),
                }
            }
            not_watched.extend(std::mem::take(&mut message.not_watched));
            backlog.push_back((number, message));
        }
        plan.search_guesses(self, &options).await;
        let mut results = vec![Vec::new(); plan.travellers.len()];
        plan.owners.iter().zip(first).for_each(|(owner, found)| results[*owner].push(found));
        let travellers = plan.travellers.iter().zip(results).map(|(it, results)| Watched::new(it.clone(), results));
        let watcher = Watcher { travellers: travellers.collect(), owners: plan.owners.clone(), gaps: BTreeMap::new() };
        let news = watcher.follow(stream::iter(backlog).map(Ok).chain(streams));
        Ok(Watch { screening: plan.finish(), not_watched: Vec::from_iter(not_watched), news: Box::pin(news) })
    }
}

/// The queries of each stream. Those of one traveller stay together, so that their changes arrive together.
fn split(mut queries: impl Iterator<Item = pb::KeyedQuery>, owners: &[usize]) -> Vec<Vec<pb::KeyedQuery>> {
    let (mut parts, mut bytes) = (Vec::<Vec<_>>::new(), 0);
    for of_traveller in owners.chunk_by(|a, b| a == b).flat_map(|it| it.chunks(limits::WATCH_QUERIES_MAX)) {
        let more = Vec::from_iter(queries.by_ref().take(of_traveller.len()));
        let more_bytes: usize = more.iter().map(Message::encoded_len).sum();
        bytes += more_bytes;
        match parts.last_mut() {
            Some(last)
                if last.len() + more.len() <= limits::WATCH_QUERIES_MAX && bytes <= limits::WATCH_QUERY_BYTES =>
            {
                last.extend(more);
            }
            _ => {
                parts.push(more);
                bytes = more_bytes;
            }
        }
    }
    parts
}

/// Turns the messages of all streams into news.
struct Watcher {
    travellers: Vec<Watched>,
    /// For each query, the index of its traveller.
    owners: Vec<usize>,
    /// By the number of the stream.
    gaps: BTreeMap<usize, Vec<String>>,
}

impl Watcher {
    /// A stream of `watch_list` ends without an error only at its time, so the end of `messages` is that of the watch.
    fn follow(
        self,
        messages: impl Stream<Item = Result<Numbered, Error>> + Send + Unpin,
    ) -> impl Stream<Item = Result<News, Error>> + Send {
        let step = |state: Option<(Self, _)>| async move {
            let (mut watcher, mut messages) = state?;
            Some(match StreamExt::next(&mut messages).await {
                Some(Ok(message)) => {
                    (Vec::from_iter(watcher.take(message).into_iter().map(Ok)), Some((watcher, messages)))
                }
                Some(Err(error)) => (vec![Err(error)], None),
                None => {
                    let is_complete = watcher.gaps().is_empty() && watcher.travellers.iter().all(Watched::is_complete);
                    (vec![Ok(News::Ended { is_complete })], None)
                }
            })
        };
        stream::unfold(Some((self, messages)), step).flat_map(stream::iter)
    }

    fn take(&mut self, (number, message): Numbered) -> Vec<News> {
        let pb::WatchListResponse { answer, answers, mut reasons, as_of, .. } = message;
        let (context, mut by_traveller) = (answer.map(Arc::new), BTreeMap::<usize, Vec<_>>::new());
        for answer in answers {
            let index = answer.result.as_ref().and_then(|it| it.key.parse::<usize>().ok());
            if let Some(owner) = index.and_then(|index| self.owners.get(index)) {
                by_traveller.entry(*owner).or_default().push(answer);
            }
        }
        let updates = by_traveller.into_iter().filter_map(|(at, it)| self.travellers[at].update(it, context.as_ref()));
        let mut news = Vec::from_iter(updates.map(|it| News::Changed(Box::new(it))));
        if reasons.is_empty() && context.is_some_and(|it| it.without_quorum) {
            reasons.push(Gap::no_quorum("").reason);
        }
        // Only a stream that has caught up can close a gap.
        if as_of.is_some() || !reasons.is_empty() {
            let before = self.gaps();
            self.gaps.insert(number, reasons);
            self.gaps.retain(|_, it| !it.is_empty());
            news.extend(Some(self.gaps()).filter(|it| *it != before).map(News::Gaps));
        }
        news
    }

    fn gaps(&self) -> Vec<String> {
        Vec::from_iter(BTreeSet::from_iter(self.gaps.values().flatten().cloned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_list_is_split_between_travellers() {
        let owners = Vec::from_iter((0..4500).map(|index| index / 3));
        let sizes = |key_bytes: usize| {
            let queries = owners.iter().map(|_| pb::KeyedQuery { key: "k".repeat(key_bytes), query: None });
            Vec::from_iter(split(queries, &owners).iter().map(Vec::len))
        };
        assert_eq!(sizes(4), [1998, 1998, 504]);
        assert!(sizes(1000).iter().all(|size| size % 3 == 0 && size * 1000 <= limits::WATCH_QUERY_BYTES));
        assert_eq!(sizes(1000).iter().sum::<usize>(), 4500);
    }

    async fn news(messages: Vec<Result<Numbered, Error>>) -> Vec<Option<News>> {
        let watcher = Watcher { travellers: Vec::new(), owners: Vec::new(), gaps: BTreeMap::new() };
        watcher.follow(stream::iter(messages)).map(Result::ok).collect().await
    }

    fn message(number: usize, reasons: &[&str], has_caught_up: bool) -> Result<Numbered, Error> {
        let (reasons, as_of) =
            (reasons.iter().map(|it| it.to_string()).collect(), has_caught_up.then(Default::default));
        Ok((number, pb::WatchListResponse { reasons, as_of, ..Default::default() }))
    }

    #[tokio::test]
    async fn a_gap_stays_open_until_every_stream_has_caught_up_without_it() {
        let open = || vec![message(0, &["stale"], true), message(1, &["stale"], true), message(0, &[], true)];
        let (opened, closed) = (Some(News::Gaps(vec!["stale".into()])), Some(News::Gaps(Vec::new())));
        let ended = |is_complete| Some(News::Ended { is_complete });
        let with = |last| open().into_iter().chain([last]).collect();
        assert_eq!(news(with(message(1, &[], false))).await, [opened.clone(), ended(false)]);
        assert_eq!(news(with(message(1, &[], true))).await, [opened, closed, ended(true)]);
    }

    #[tokio::test]
    async fn an_error_of_one_stream_is_the_last_news() {
        assert_eq!(news(vec![Err(Error::protocol("broken")), message(1, &[], true)]).await, [None]);
    }
}
